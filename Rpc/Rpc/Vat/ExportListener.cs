using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>Waits until an exported promise is resolved, and notifies the peer.</summary>
internal sealed class ExportListener(IVatLink link, uint exportId, Export export) : ISettleListener
{
    /// <summary>The export at the time when the listener was added. Its id may have been reused for another export since.</summary>
    public Export Export => export;

    /// <summary>The id of the export in the export table.</summary>
    public uint ExportId => exportId;

    public void Settled(ClientHook promise) => link.ExportSettled(this, promise);
}
