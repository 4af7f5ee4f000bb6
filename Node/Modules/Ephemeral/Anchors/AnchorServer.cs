using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>Serves one anchor (also called a register: a named slot for data or a capability) of this node over RPC.</summary>
internal sealed class AnchorServer(AnchorTree tree, AnchorNode node, SessionRights rights) : Anchor.IServer, IDisposable
{
    /// <summary>Returns the children that the session can read, or that lead to such anchors.</summary>
    public ValueTask LsAsync(CallContext<Anchor.LsParams.Reader, Anchor.LsResults.Builder> call)
    {
        var seen = new List<AnchorNode>();
        foreach (var child in tree.Children(node))
        {
            if (rights.LeadsTo(ServiceNames.Anchors, GrantText.Read, child.Path))
            {
                seen.Add(child);
            }
            else
            {
                tree.Release(child);
            }
        }

        var wire = call.Results.InitChildren(seen.Count);
        for (var i = 0; i < seen.Count; i++)
        {
            using var child = Serve(tree, seen[i], rights);
            wire[i].SetAnchor(child);
            wire[i].SetName(seen[i].Name);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask WalkAsync(CallContext<Anchor.WalkParams.Reader, Anchor.WalkResults.Builder> call)
    {
        using var found = Serve(tree, tree.Walk(node, AnchorPath.Parse(PeerText.Read(call.Params.Path)), rights.Account), rights);
        call.Results.SetAnchor(found);
        return ValueTask.CompletedTask;
    }

    public ValueTask CellAsync(CallContext<Anchor.CellParams.Reader, Anchor.CellResults.Builder> call)
    {
        var canRead = rights.Allows(ServiceNames.Anchors, GrantText.Read, node.Path);
        var canWrite = rights.Allows(ServiceNames.Anchors, GrantText.Write, node.Path);
        using var loader = canRead
            ? rights.Serve<Anchor.Loader.Client>(new LoaderServer(tree, tree.Hold(node)))
            : Refuse<Anchor.Loader.Client>(GrantText.Read);
        using var storer = canWrite
            ? rights.Serve<Anchor.Storer.Client>(new StorerServer(tree, tree.Hold(node), rights.Account))
            : Refuse<Anchor.Storer.Client>(GrantText.Write);
        using var swapper =
            canRead && canWrite
                ? rights.Serve<Anchor.Swapper.Client>(new SwapperServer(tree, tree.Hold(node), rights.Account))
                : Refuse<Anchor.Swapper.Client>(canRead ? GrantText.Write : GrantText.Read);
        call.Results.SetLoader(loader);
        call.Results.SetStorer(storer);
        call.Results.SetSwapper(swapper);
        return ValueTask.CompletedTask;
    }

    /// <summary>Creates the capability for a register. Takes over the caller's reference to the register.</summary>
    public static Anchor.Client Serve(AnchorTree tree, AnchorNode node, SessionRights rights) =>
        rights.Serve<Anchor.Client>(new AnchorServer(tree, node, rights));

    public void Dispose() => tree.Release(node);

    private TClient Refuse<TClient>(string action)
        where TClient : struct, ICapabilityClient<TClient> =>
        SessionRights.Refuse<TClient>(rights.Denied($"{ServiceNames.Anchors}.{action}=/{node.Path}"));
}
