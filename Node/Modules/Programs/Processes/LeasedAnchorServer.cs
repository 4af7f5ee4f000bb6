using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Wraps an anchor (a named slot in a node's memory) for one program. Sessions that the program finds at or below it contain only the
/// services that the program was granted, and their executors (capabilities that start programs) are leased to the program, so whatever it
/// starts through them is killed when it ends. Owns the anchor.
/// </summary>
internal sealed class LeasedAnchorServer(Anchor.Client anchor, ExecutorLeases leases, Func<string, bool> isGranted)
    : Anchor.IServer,
        IDisposable
{
    /// <summary>Wraps an anchor.</summary>
    /// <param name="anchor">The anchor to wrap. The caller keeps its reference. A null capability is returned unwrapped.</param>
    /// <param name="leases">The executor leases of the program.</param>
    /// <param name="isGranted">Returns whether the program was granted the named service.</param>
    public static Anchor.Client Wrap(Anchor.Client anchor, ExecutorLeases leases, Func<string, bool> isGranted) =>
        anchor.Capability.IsNull ? anchor.AddRef() : Anchor.Client.Serve(new LeasedAnchorServer(anchor.AddRef(), leases, isGranted));

    public async ValueTask LsAsync(CallContext<Anchor.LsParams.Reader, Anchor.LsResults.Builder> call)
    {
        using var answer = anchor.Ls(call.Cancellation);
        var children = (await answer.ConfigureAwait(false)).Children;
        var wire = call.Results.InitChildren(children.Count);
        for (var i = 0; i < children.Count; i++)
        {
            using var child = Wrap(children[i].Anchor, leases, isGranted);
            wire[i].SetAnchor(child);
            wire[i].SetName(children[i].Name.ToString());
        }
    }

    public async ValueTask WalkAsync(CallContext<Anchor.WalkParams.Reader, Anchor.WalkResults.Builder> call)
    {
        using var answer = anchor.Walk(PeerText.Read(call.Params.Path), call.Cancellation);
        using var found = Wrap((await answer.ConfigureAwait(false)).Anchor, leases, isGranted);
        call.Results.SetAnchor(found);
    }

    public async ValueTask CellAsync(CallContext<Anchor.CellParams.Reader, Anchor.CellResults.Builder> call)
    {
        using var answer = anchor.Cell(call.Cancellation);
        var cell = await answer.ConfigureAwait(false);
        using var loader = cell.Loader.Capability.IsNull
            ? cell.Loader.AddRef()
            : Anchor.Loader.Client.Serve(new LeasedLoaderServer(cell.Loader.AddRef(), leases, isGranted));
        call.Results.SetLoader(loader);
        call.Results.SetStorer(cell.Storer);
        call.Results.SetSwapper(cell.Swapper);
    }

    public void Dispose() => anchor.Dispose();
}
