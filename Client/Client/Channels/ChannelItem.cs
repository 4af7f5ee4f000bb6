using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>A value from a channel: data or a capability. Disposing it releases the capability.</summary>
/// <param name="Data">The bytes; empty for a capability.</param>
/// <param name="Capability">The capability, valid until this object is disposed; null for data.</param>
public sealed record ChannelItem(ReadOnlyMemory<byte> Data, Capability? Capability) : IDisposable
{
    /// <summary>Releases the capability.</summary>
    public void Dispose() => Capability?.Dispose();
}
