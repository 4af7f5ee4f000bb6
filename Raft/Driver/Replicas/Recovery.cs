using System.Buffers;
using Wetware.Core;
using Wetware.Raft.Driver.Wire;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>Founds a new group, with one member, from the state of a group that has lost its majority.</summary>
internal static class Recovery
{
    /// <summary>Loads a machine from a surviving folder, with all its entries. Returns the id of that folder's group.</summary>
    /// <remarks>
    /// Entries that the member does not know to be committed count too. The leader acknowledges entry 20 as soon as this member has it,
    /// and can fail before it has said so.
    /// </remarks>
    /// <exception cref="LogException">The folder has no group, or cannot be read to its end.</exception>
    public static ulong Replay(IStateMachine machine, IFileSystem files, ReplicaSettings settings, IReplicaHost host)
    {
        using var folder = ReplicaFolder.OpenAny(files, settings, host);
        var log = folder.Log;
        if (log.LatestSnapshot is not { } snapshot)
        {
            throw new LogFormatException("its member has never had a group");
        }

        using var snapshots = new MachineSnapshots(machine, folder, files, settings, host);
        var roster = snapshots.BeginLoad(snapshot);
        snapshots.Finish();
        var page = new EntryBuffer();
        var reply = new ArrayBufferWriter<byte>();
        for (var next = snapshot.Metadata.Index.Next; next <= log.StoredLast; next = next.Next)
        {
            page.Clear();
            if (next > log.LastIndex || log.Entries(next, next.Next, ulong.MaxValue, page) != LogRead.Ok)
            {
                throw new LogFormatException($"its entry {next} is damaged");
            }

            var entry = page.Span[0];
            if (entry.IsConfChange || entry.Data.IsEmpty)
            {
                continue;
            }

            foreach (var command in new EntryCommands(EntryHeader.Read(entry.Data.Span).Kind, entry.Data.Span[EntryHeader.Bytes..]))
            {
                reply.Clear();
                machine.Apply(command, reply);
            }
        }

        return roster.Group;
    }

    /// <summary>Makes an empty folder that of the only member of a new group, which has the machine's state.</summary>
    /// <param name="machine">The state.</param>
    /// <param name="load">Loads the machine, and returns the id of the group that the state is from.</param>
    /// <param name="files">The folder.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="host">Gets the warnings.</param>
    /// <param name="seed">A new random number.</param>
    /// <exception cref="WetwareException">The folder is not empty.</exception>
    public static void Found(
        IStateMachine machine,
        Func<ulong> load,
        IFileSystem files,
        ReplicaSettings settings,
        IReplicaHost host,
        ulong seed
    )
    {
        var random = new Prng(seed);
        using var folder = ReplicaFolder.Open(files, settings, random.Next(), host);
        if (folder.Log.LatestSnapshot is not null || !folder.Log.HardState.IsEmpty)
        {
            throw new WetwareException(
                FailureReason.Conflict,
                $"{files.Name} already belongs to a group; start its member with StartAsync, or recover into an empty folder"
            );
        }

        var group = HistoryId.After(load(), host.Now, random.Next());
        var roster = new Roster(group, [settings.Address], [(folder.Id, settings.Address)]);
        using var snapshots = new MachineSnapshots(machine, folder, files, settings, host);
        folder.Log.Install(snapshots.SaveFirst(new(new(1), new(1), ConfState.OfVoters(folder.Id)), roster));
        folder.Log.SetHardState(new(new(1), NodeId.None, new(1)));
        folder.CommitPromises();
        folder.MarkEnd();
        folder.Commit();
    }
}
