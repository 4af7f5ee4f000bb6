using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// A node of the cluster as an anchor (a named slot in a tree). Its children are that node's own anchors. Its value, which cannot be
/// overwritten, is a session with the node.
/// </summary>
internal sealed class HostAnchorServer(AnchorScope scope, PeerId peer) : Anchor.IServer, IDisposable
{
    private readonly AnchorScope _scope = scope.Use();

    /// <summary>Returns the anchor at a path of a node. The caller must dispose it.</summary>
    /// <exception cref="RpcException">The node cannot be reached, or refuses the call.</exception>
    public static async Task<Anchor.Client> WalkAsync(AnchorScope scope, PeerId peer, AnchorPath path, CancellationToken cancellationToken)
    {
        if (path.IsRoot)
        {
            return scope.Rights.Serve<Anchor.Client>(new HostAnchorServer(scope, peer));
        }

        if (peer == scope.Hosts.Self)
        {
            return AnchorServer.Serve(scope.Tree, scope.Tree.Walk(null, path, scope.Rights.Account), scope.Rights);
        }

        using var root = await scope.RootOfAsync(peer, cancellationToken).ConfigureAwait(false);
        using var answer = root.Walk($"/{peer}{path}", cancellationToken);
        return (await answer.ConfigureAwait(false)).Anchor.AddRef();
    }

    public async ValueTask LsAsync(CallContext<Anchor.LsParams.Reader, Anchor.LsResults.Builder> call)
    {
        if (peer == _scope.Hosts.Self)
        {
            using var local = AnchorServer.Serve(_scope.Tree, _scope.Tree.Walk(null, default), _scope.Rights);
            using var children = local.Ls(call.Cancellation);
            Copy((await children.ConfigureAwait(false)).Children, call.Results);
            return;
        }

        using var root = await _scope.RootOfAsync(peer, call.Cancellation).ConfigureAwait(false);
        using var host = root.Walk($"/{peer}", call.Cancellation);
        using var answer = host.Pipeline.Anchor.Ls(call.Cancellation);
        Copy((await answer.ConfigureAwait(false)).Children, call.Results);
    }

    public async ValueTask WalkAsync(CallContext<Anchor.WalkParams.Reader, Anchor.WalkResults.Builder> call)
    {
        var path = AnchorPath.Parse(PeerText.Read(call.Params.Path));
        using var found = await WalkAsync(_scope, peer, path, call.Cancellation).ConfigureAwait(false);
        call.Results.SetAnchor(found);
    }

    public ValueTask CellAsync(CallContext<Anchor.CellParams.Reader, Anchor.CellResults.Builder> call)
    {
        using var loader = _scope.Rights.Serve<Anchor.Loader.Client>(new HostLoaderServer(_scope, peer));
        call.Results.SetLoader(loader);
        return ValueTask.CompletedTask;
    }

    public void Dispose() => _scope.Dispose();

    private static void Copy(Capnp.StructListReader<Anchor.Child.Reader> from, Anchor.LsResults.Builder results)
    {
        var wire = results.InitChildren(from.Count);
        for (var i = 0; i < from.Count; i++)
        {
            wire[i].SetAnchor(from[i].Anchor);
            wire[i].SetName(from[i].Name.ToString());
        }
    }
}
