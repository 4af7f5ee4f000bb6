using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Modules;
using Wetware.Host.Replication;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Finds the private folders (on-disk storage) of detached programs by asking their nodes. The replicated state of an instance names only
/// its latest node, but an instance that moves leaves its folder behind. Safe for concurrent use.
/// </summary>
internal sealed class FolderFinder(ModuleContext node, PrivateFolders folders)
{
    public static void Write(StructListBuilder<ProgramService.Folder.Builder> list, List<Found> found)
    {
        foreach (var (i, folder) in found.Index())
        {
            var wire = list[i];
            wire.Program = folder.Program;
            wire.SetNode(folder.Node.Bytes);
            wire.HasFiles = folder.HasFiles == true;
            wire.IsUnchecked = folder.HasFiles is null;
        }
    }

    public List<Found> ListOwn() => folders.List().ConvertAll(folder => new Found(folder.Program, node.Peer, folders.HasFiles(folder)));

    /// <summary>The folders of a program on all nodes.</summary>
    public async Task<List<Found>> FindAsync(StoredProgram program, ProgramSurvey survey, CancellationToken stop)
    {
        var last = survey.SlotsOf(program).Select(slot => survey.ReportOf(slot).State?.Node ?? PeerId.None);
        var peers = program.Spec.FolderBytes > 0 ? node.Hosts.List().Union(last) : last.Distinct();
        var found = await Task.WhenAll(peers.Where(static peer => !peer.IsNone).Select(FindOnAsync)).ConfigureAwait(false);
        return [.. found.SelectMany(static some => some).Where(folder => folder.Program == program.Id)];

        async Task<List<Found>> FindOnAsync(PeerId peer) =>
            await AskAsync(peer, stop).ConfigureAwait(false) ?? Guess([program], survey, peer);
    }

    /// <summary>Guesses which of the given programs have a private folder on a node that does not answer.</summary>
    public List<Found> Guess(List<StoredProgram> programs, ProgramSurvey survey, PeerId peer)
    {
        // The labels of a node that is down are unknown. So any program that runs on all nodes of a query may have a folder there.
        var isDown = !node.RoutingTable.TryGet(peer, out _);
        return
        [
            .. from program in programs
            where program.Spec.FolderBytes > 0
            where
                survey.SlotsOf(program).Any(slot => survey.ReportOf(slot).State?.Node == peer)
                || (isDown && program is { Spec.Count: 0, Node.IsNone: true })
            select new Found(program.Id, peer, HasFiles: null),
        ];
    }

    /// <summary>All private folders on a node; null if it does not answer, has no programs module, or is too old for this call.</summary>
    public async Task<List<Found>?> AskAsync(PeerId peer, CancellationToken stop)
    {
        if (peer == node.Peer)
        {
            return ListOwn();
        }

        using var limit = stop.WithTimeout(GroupPeers.Patience, node.Time);
        try
        {
            var remote = await node.Hosts.ConnectAsync(peer).WaitAsync(limit.Token).ConfigureAwait(false);
            using var answer = remote.Session.Wire.Programs.LocalFolders(limit.Token);
            var found = new List<Found>();
            foreach (var wire in (await answer.ConfigureAwait(false)).Folders)
            {
                found.Add(new(wire.Program, peer, wire.HasFiles));
            }

            return found;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>A private folder on a node.</summary>
    /// <param name="Program">The id of its program.</param>
    /// <param name="Node">Its node.</param>
    /// <param name="HasFiles">Whether the folder is not empty; null if its node did not answer, so that the folder is only a guess.</param>
    public sealed record Found(ulong Program, PeerId Node, bool? HasFiles);
}
