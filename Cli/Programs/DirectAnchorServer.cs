using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Cli.Programs;

/// <summary>
/// The root of all anchors (named slots in the nodes' memory, addressed by path), for a program that runs on a client. The "first node" is
/// the one to which the client is connected. A path that starts with a peer id leads to that node over a direct connection. So the
/// processes that the program starts there survive the loss of the first node. Other paths go through the first node.
/// </summary>
/// <param name="first">The peer id of the first node.</param>
/// <param name="root">The root anchor of the first node. This object disposes it.</param>
/// <param name="others">The client's direct connections to the other nodes.</param>
internal sealed class DirectAnchorServer(PeerId first, Anchor.Client root, DirectNodes others) : Anchor.IServer, IDisposable
{
    /// <summary>Copies a session, and replaces its root anchor if it has one. The caller must dispose the copy.</summary>
    public static HeldSession Into(WetwareSession session, DirectNodes others)
    {
        using var given = HeldSession.Make(wire => session.Write(wire, session.Granted));
        using var direct = given.Wire.Anchor.Capability.IsNull
            ? given.Wire.Anchor.AddRef()
            : Anchor.Client.Serve(new DirectAnchorServer(session.Peer, given.Wire.Anchor.AddRef(), others));
        return HeldSession.Make(wire =>
        {
            given.WriteTo(wire);
            wire.SetAnchor(direct);
        });
    }

    public async ValueTask LsAsync(CallContext<Anchor.LsParams.Reader, Anchor.LsResults.Builder> call)
    {
        using var answer = root.Ls(call.Cancellation);
        var results = await answer;
        call.Results.Raw.CopyFrom(results.Raw);
    }

    public async ValueTask WalkAsync(CallContext<Anchor.WalkParams.Reader, Anchor.WalkResults.Builder> call)
    {
        var path = call.Params.Path.ToString();
        var session =
            PeerId.TryParse(path.TrimStart('/').Split('/', 2)[0], out var peer) && peer != first
                ? await others.FindAsync(peer, call.Cancellation)
                : null;
        var start = session is null || session.Wire.Anchor.Capability.IsNull ? root : session.Wire.Anchor;
        using var answer = start.Walk(path, call.Cancellation);
        var found = (await answer).Anchor;
        call.Results.SetAnchor(found);
    }

    /// <summary>The root has no value, and none can be stored.</summary>
    public ValueTask CellAsync(CallContext<Anchor.CellParams.Reader, Anchor.CellResults.Builder> call)
    {
        _ = call.Results;
        return ValueTask.CompletedTask;
    }

    public void Dispose() => root.Dispose();
}
