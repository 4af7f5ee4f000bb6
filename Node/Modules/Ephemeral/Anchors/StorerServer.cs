using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>The capability to write one anchor (a named slot in a node's memory).</summary>
internal sealed class StorerServer(AnchorTree tree, AnchorNode node, PeerId account) : Anchor.Storer.IServer, IDisposable
{
    public ValueTask StoreAsync(CallContext<Anchor.Storer.StoreParams.Reader, Anchor.Storer.StoreResults.Builder> call)
    {
        var overwrite = call.Params.Overwrite;
        call.Results.Succeeded = Owned.Try(Register.From(call.Params.Value, account), value => tree.TryStore(node, value, overwrite));
        return ValueTask.CompletedTask;
    }

    public void Dispose() => tree.Release(node);
}
