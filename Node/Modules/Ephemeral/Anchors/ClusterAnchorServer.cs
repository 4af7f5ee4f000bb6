using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// The root of the tree of anchors (named slots for data or a capability), for one session. Its children are the nodes of the cluster. It
/// has no value.
/// </summary>
internal sealed class ClusterAnchorServer(AnchorScope scope) : Anchor.IServer, IDisposable
{
    private readonly AnchorScope _scope = scope.Use();

    public ValueTask LsAsync(CallContext<Anchor.LsParams.Reader, Anchor.LsResults.Builder> call)
    {
        var peers = _scope.Hosts.List();
        var wire = call.Results.InitChildren(peers.Count);
        for (var i = 0; i < peers.Count; i++)
        {
            using var host = _scope.Rights.Serve<Anchor.Client>(new HostAnchorServer(_scope, peers[i]));
            wire[i].SetAnchor(host);
            wire[i].SetName(peers[i].ToString());
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask WalkAsync(CallContext<Anchor.WalkParams.Reader, Anchor.WalkResults.Builder> call)
    {
        var path = AnchorPath.Parse(PeerText.Read(call.Params.Path));
        if (path.IsRoot)
        {
            using var root = _scope.ServeRoot();
            call.Results.SetAnchor(root);
            return;
        }

        var name = path.Names[0];
        var peer = _scope.Hosts.Resolve(name);
        if (peer.IsNone)
        {
            throw _scope.Hosts.List().Count(one => NodeName.Matches(one, name)) > 1
                ? new WetwareException($"{name} matches several nodes; use more digits or a peer id")
                : new WetwareException(FailureReason.NotFound, $"there is no node {name} in the cluster");
        }

        using var found = await HostAnchorServer.WalkAsync(_scope, peer, path.Tail, call.Cancellation).ConfigureAwait(false);
        call.Results.SetAnchor(found);
    }

    public ValueTask CellAsync(CallContext<Anchor.CellParams.Reader, Anchor.CellResults.Builder> call)
    {
        // The root has no value, and none can be stored.
        _ = call.Results;
        return ValueTask.CompletedTask;
    }

    public void Dispose() => _scope.Dispose();
}
