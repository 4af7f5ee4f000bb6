using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Raft.Log;

namespace Wetware.Testing;

/// <summary>
/// Tests a new build of a state machine against a backup of a real cluster, before the build is deployed. It needs no running node.
/// </summary>
public static class BackupReplay
{
    /// <summary>The most commands of a log entry, and the most bytes of each command, that a failure message shows.</summary>
    private const int ShownCommandsMax = 5;
    private const int ShownBytesMax = 200;

    /// <summary>
    /// Loads the machine's snapshot, applies the entries after it, and compares the results with those that the cluster has recorded. Then
    /// it saves and loads the state, before and after the switch to the build's version.
    /// </summary>
    /// <param name="backup">The path of a file from <c>ww backup</c>. It is not changed.</param>
    /// <param name="machine">The machine, as the new build registers it.</param>
    /// <exception cref="BackupReplayException">The build fails or differs. The exception names the first affected entry.</exception>
    /// <exception cref="WetwareException">The backup has no such machine.</exception>
    /// <exception cref="LogException">The file is not a backup, or is damaged.</exception>
    public static BackupReplaySummary Run(string backup, MachineRegistration machine)
    {
        MachineRegistration.Validate([machine]);
        using var file = SnapshotFile.Open(backup);
        file.Verify();
        var all = file.Groups.Select(MachineOf).OfType<StoredMachine>().ToList();
        var stored = all.Find(one => one.Names.Current == machine.Name || one.Names.Former == machine.Name)
            ?? throw new WetwareException(
                FailureReason.NotFound,
                $"the backup has no machine '{machine.Name}'; it has {string.Join(", ", all.Select(static one => $"'{one.Names.Current}'").DefaultIfEmpty("none"))}"
            );
        var core = new MachineCore(machine);
        try
        {
            var summary = Replay(stored, core);
            TrySnapshot(machine, core);
            return summary;
        }
        catch (MachineStoppedException failure)
        {
            throw Fail(stored, core.Applied, failure.Message, failure.InnerException);
        }
        finally
        {
            _ = MachineInstance.Dispose(core.Machine);
        }
    }

    private static StoredMachine? MachineOf(SnapshotReader group)
    {
        _ = MemberDirectory.Cut(new StoredState(group, NullLogger.Instance), out var state);
        return StoredMachine.Cut(state, out _);
    }

    /// <summary>Loads the saved state, or the latest one that all replicas have adopted since.</summary>
    private static void Load(StoredMachine stored, MachineCore core)
    {
        StateAdoption? open = null;
        StateAdoption? adopted = null;
        foreach (var (index, time, entry) in stored.ReadEntries())
        {
            if (MachineRequest.Read(entry).Kind == MachineRequestKind.Adopt)
            {
                open = new(index, time);
            }
            else if (open?.TryAdd(index, time, entry) == false)
            {
                open = null;
            }
            else if (open is { IsComplete: true })
            {
                adopted = open;
                open = null;
            }
        }

        if (adopted is null)
        {
            stored.LoadInto(core);
            return;
        }

        using var state = adopted.OpenState();
        core.Restore(state);
    }

    private static BackupReplaySummary Replay(StoredMachine stored, MachineCore core)
    {
        Load(stored, core);
        var first = core.Applied.Next;
        var accepted = stored
            .ReadEntries()
            .LastOrDefault(static one => MachineRequest.Read(one.Entry).Kind == MachineRequestKind.Accept)
            .Index;
        var loaded = core.Commands;
        var uncompared = loaded;
        var atCheckpoint = loaded;
        var compared = 0UL;
        foreach (var (index, time, entry) in stored.ReadEntries().Where(one => one.Index >= first))
        {
            core.Apply(index, time, entry);
            if (index > accepted && core is { Divergence: { } divergence, Comparison: not { IsAccepted: true } })
            {
                throw Fail(stored, divergence.Entry, $"machine '{stored.Names.Current}' differs from the cluster: {divergence.Finding}");
            }

            if (index > accepted && core.Unreadable is not null)
            {
                throw Fail(
                    stored,
                    index,
                    $"this build cannot read a command in entry {index}, and the log does not say whether it was accepted"
                );
            }

            if (index <= accepted || core.Comparison is not { } comparison)
            {
                uncompared = atCheckpoint = core.Commands;
                continue;
            }

            atCheckpoint = comparison.Checkpoint == index ? core.Commands : atCheckpoint;
            compared = comparison.Decided == comparison.Checkpoint ? atCheckpoint - uncompared : compared;
        }

        return new((long)loaded, (long)(core.Commands - loaded), (long)compared);
    }

    private static void TrySnapshot(MachineRegistration machine, MachineCore core)
    {
        var saver = new MachineSaver(
            machine with
            {
                VerifiedSnapshotBytesMax = long.MaxValue,
            },
            static () => { },
            NullLogger.Instance,
            default
        );
        try
        {
            if (core.Codec is { IsWhole: true } && saver.Verifier.BeforeSnapshot(core, copy: null, mayDefer: false, out _) is { } loss)
            {
                throw saver.FailValue(loss);
            }

            saver.Save(core.Machine, core.Capture(), check: null, output: null, static () => { });
        }
        catch (Exception failure)
        {
            throw new BackupReplayException(core.Applied, $"after the replay: {failure.Message}", failure);
        }
    }

    private static BackupReplayException Fail(StoredMachine stored, LogIndex index, string why, Exception? inner = null)
    {
        var message = new StringBuilder(why);
        if (
            stored.ReadEntries().FirstOrDefault(one => one.Index == index).Entry is { } entry
            && MachineRequest.Read(entry) is { HasCommands: true } header
        )
        {
            ReadOnlySpan<byte> items = entry.AsSpan(MachineRequest.Bytes);
            for (var shown = 0; shown < ShownCommandsMax && CommandTag.TryRead(header.Kind, ref items, out _, out var command); shown++)
            {
                message.Append("\n  command: ").Append(Show(command));
            }

            message.Append(items.IsEmpty ? "" : "\n  and more in the same entry");
        }

        return new(index, message.ToString(), inner);
    }

    private static string Show(ReadOnlySpan<byte> command)
    {
        var start = command[..Math.Min(command.Length, ShownBytesMax)];
        var text = Encoding.UTF8.GetString(start);
        var isText = System.Text.Unicode.Utf8.IsValid(command) && !text.Any(char.IsControl);
        return (isText ? text : $"0x{Convert.ToHexString(start)}") + (start.Length < command.Length ? "..." : "");
    }
}
