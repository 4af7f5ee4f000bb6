using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// Loads the value of a node's entry in the tree of anchors (named slots): a session with that node, restricted to the services of the
/// session that found the entry.
/// </summary>
internal sealed class HostLoaderServer(AnchorScope scope, PeerId peer) : Anchor.Loader.IServer, IDisposable
{
    private readonly AnchorScope _scope = scope.Use();

    public async ValueTask LoadAsync(CallContext<Anchor.Loader.LoadParams.Reader, Anchor.Loader.LoadResults.Builder> call) =>
        await _scope.WriteSessionAsync(peer, () => call.Results.InitValue().InitSession(), call.Cancellation).ConfigureAwait(false);

    public void Dispose() => _scope.Dispose();
}
