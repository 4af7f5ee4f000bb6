using System.CommandLine;
using Wetware.Fuzz.EndToEnd;
using Wetware.Testing.Deterministic.Runs;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Bugs that lose or hide acknowledged data, or keep a replica from ever getting it. Each names the check of <c>.ci/run</c> that must find
/// it, with the seeds that the gate uses.
/// </summary>
internal static class DurabilityMutants
{
    private const string Power = "PowerCuts";
    private const string Room = "FullFollower";
    private const string Watch = "Wetware.Queue.Tests.WatchHistoryTests.*";
    private const string DiskFile = "Raft/Log/Files/DiskFile.cs";
    private const string DiskSync = "Core/Files/DiskSync.cs";
    private const string Blocks = "Node/Runtime/Services/Blobs/BlockFolder.cs";
    private const string Changes = "Queue/Keys/ChangeLog.cs";

    private static readonly Dictionary<string, ulong> s_gateSeeds = new(StringComparer.Ordinal)
    {
        [Power] = 8,
        [Room] = 1,
        ["SmallFiles"] = 1,
        ["LogFiles"] = 1,
    };

    private static readonly (Mutant Bug, string Check)[] s_all =
    [
        (new("no-dsync", "Raft/Log/Files/NativeDisk.cs", "(syncs ? DataSync : 0)", "0"), Power),
        (new("log-opened-without-sync", DiskFile, "TryOpenDirect(handle, syncs: true)", "TryOpenDirect(handle, syncs: false)"), Power),
        (new("buffered-write-not-synced", DiskFile, "WriteAt(source, offset); Sync();", "WriteAt(source, offset);"), Power),
        (new("file-sync-does-nothing", DiskFile, "Sync() => DiskSync.SyncData(handle, path);", "Sync() { }"), Power),
        (new("data-sync-does-nothing", DiskSync, "Check(Flush(file, isDataOnly: true), path)", "Check(0, path)"), Power),
        (new("full-sync-does-nothing", DiskSync, "Check(Flush(file, isDataOnly: false), path)", "Check(0, path)"), Power),
        (new("folder-sync-does-nothing", DiskSync, "error = Flush(handle, isDataOnly: false);", "error = 0;"), Power),
        (
            new(
                "log-folder-not-synced",
                "Raft/Log/Files/DiskFileSystem.cs",
                "SyncFolder() => DiskSync.SyncFolder(_folder);",
                "SyncFolder() { }"
            ),
            Power
        ),
        (
            new("ballast-drops-folder-sync", "Raft/Log/Files/Ballast.cs", "SyncFolder() => files.SyncFolder();", "SyncFolder() { }"),
            "LogFiles"
        ),
        (new("ballast-drops-sync", "Raft/Log/Files/Ballast.cs", "Sync() => file.Sync();", "Sync() { }"), Power),
        (new("small-file-not-synced", "Core/Files/AtomicFile.cs", "DiskSync.Sync(file);", ""), Power),
        (new("small-file-name-not-synced", "Core/Files/AtomicFile.cs", "DiskSync.SyncParent(path);", ""), "SmallFiles"),
        (new("new-folder-not-synced", DiskSync, "absent.ForEach(SyncParent);", ""), "SmallFiles"),
        (new("rename-not-synced", DiskSync, "SyncParent(to);", ""), "SmallFiles"),
        (new("part-file-not-synced", "Raft/Log/Files/PartFiles.cs", "file.Sync();", ""), Power),
        (new("map-not-synced", "Raft/Log/Files/PartFiles.cs", "map.Sync();", ""), Power),
        (
            new(
                "snapshot-header-not-synced",
                "Raft/Log/SnapshotWriter.cs",
                "header.WriteTo(_file); _file.Sync();",
                "header.WriteTo(_file);"
            ),
            Power
        ),
        (new("truncated-before-deleted", "Raft/Log/Files/DeletedFile.cs", "DiskSync.SyncParent(path);", ""), "LogFiles"),
        (new("block-not-synced", Blocks, "DiskSync.Sync(file, FileOf(cid));", ""), Power),
        (
            new(
                "acknowledged-before-sync",
                "Node/Runtime/Consensus/Storage/LogWriter.cs",
                "_closed.Bytes = bytes;",
                "_closed.Bytes = bytes; _closed.ReturnJobs();"
            ),
            Power
        ),
        (
            new("torn-block-is-damage", "Raft/Log/Format/SegmentScanner.cs", "TouchesZeros(at, bytes, LogLimits.SectorBytesMin)", "false"),
            "Wetware.Raft.Tests.Log.TornWriteTests.*"
        ),
        (
            new(
                "follower-never-restarts-for-room",
                "Node/Runtime/Consensus/Links/PartsCatchUp.cs",
                "loop.Now < RunMillisecondsMin",
                "true"
            ),
            Room
        ),
        (
            new(
                "follower-forgets-to-make-room",
                "Node/Runtime/Consensus/Links/PartsCatchUp.cs",
                "log.Snapshots.MarkOutdated(group, isOutdated: true);",
                ""
            ),
            Room
        ),
        (new("follower-keeps-old-parts", "Node/Runtime/Control/Repair/SuspectSnapshot.cs", "download.Shed(_own.Metadata);", ""), Room),
        (new("watch-starts-in-forgotten-revision", "Queue/Keys/KeyQueries.cs", "from <= log.Forgotten", "from < log.Forgotten"), Watch),
        (new("watch-sleeps-at-forgotten-revision", "Queue/QueueMachine.cs", "from <= log.Forgotten", "from < log.Forgotten"), Watch),
        (new("history-forgets-unnoticed", Changes, "Forgotten = change.Revision;", "Forgotten = change.Revision - 1;"), Watch),
        (new("restored-history-seems-whole", Changes, "Forgotten = Math.Max(Forgotten, revision);", ""), Watch),
        (new("watch-page-splits-a-revision", "Queue/Keys/KeyQueries.cs", "next = change.Revision;", "next = change.Revision + 1;"), Watch),
    ];

    public static IEnumerable<Mutant> All => s_all.Select(static one => one.Bug);

    public static Command Command()
    {
        var names = new Argument<string[]>("name") { Description = "The bugs to plant; by default all." };
        names.AcceptOnlyFromAmong([.. All.Select(static bug => bug.Name)]);
        var command = new Command("durability", "Planted bugs that lose acknowledged data, which the gate must find.") { names };
        command.SetAction(
            async (parsed, stop) =>
            {
                var chosen = Array.FindAll(s_all, one => parsed.GetValue(names) is not [_, ..] some || some.Contains(one.Bug.Name));
                var survivors = MutantTestRunner.Hunt(Array.FindAll(chosen, static one => !s_gateSeeds.ContainsKey(one.Check)), seed: 1);
                foreach (var (bug, drill) in chosen.Where(static one => s_gateSeeds.ContainsKey(one.Check)))
                {
                    var found = await HuntAsync(bug, drill, stop);
                    Console.WriteLine($"{bug.Name, -34} {found ?? "SURVIVED"}");
                    survivors += found is null ? 1 : 0;
                }

                return Math.Min(1, survivors);
            }
        );
        return command;
    }

    /// <summary>The gate itself shows that these seeds pass without a bug.</summary>
    private static async Task<string?> HuntAsync(Mutant bug, string drill, CancellationToken stop)
    {
        using var campaign = new ClusterCampaign(DefaultMix.RunAsync, ClusterScenario.Options, [ClusterMutants.Plant(bug)], stop);
        for (var seed = 1UL; seed <= s_gateSeeds[drill]; seed++)
        {
            if (await campaign.RunAsync(new(seed), drill) is { Problem: not null } failure)
            {
                return $"{drill}, seed {seed}: {failure.Text.Split('\n')[0]}";
            }
        }

        return null;
    }
}
