using System.Diagnostics;
using System.Globalization;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Bugs in queues, keys and their files. Most are the same on all replicas, so the generated programs of the tests must find them: they
/// compare the machine with a model. The tests run in a copy of their build output.
/// </summary>
internal static class QueueMutants
{
    private const string Model = "Wetware.Queue.Tests.ModelTests.The_machine_answers*";
    private const string Disk = "Wetware.Host.Tests.Queues.SharedPayloadTests.No_payload_is_lost*";

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    private static readonly (Mutant Bug, string Test)[] s_all =
    [
        (
            new(
                "watch-skips-a-revision",
                "Queue/Keys/ChangeLog.cs",
                "_changes[middle].Revision < revision",
                "_changes[middle].Revision <= revision"
            ),
            Model
        ),
        (
            new(
                "key-expires-by-local-clock",
                "Queue/Keys/KeyOperations.cs",
                "state.Clock + timeToLive",
                "(ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + timeToLive"
            ),
            Model
        ),
        (new("expiry-without-revision", "Queue/Keys/KeyTable.cs", "Revision++; Remove(_tree", "Remove(_tree"), Model),
        (new("swap-accepts-later-revision", "Queue/Keys/KeyOperations.cs", ".Revision == revision", ".Revision >= revision"), Model),
        (
            new(
                "payload-freed-while-leased",
                "Queue/MessageLifecycle.cs",
                "else { queue.Line.Remove(slot);",
                "else { queue.Line.Remove(slot); _payloads.Free(_messages.Read(slot).Payload);"
            ),
            Model
        ),
        (new("priority-lost-in-snapshot", "Queue/Snapshots/SavedMessage.cs", "message.Priority,", "0,"), Model),
        (
            new(
                "group-overtakes-itself",
                "Queue/MessageLifecycle.cs",
                "Stand(queue, slot, MessageState.Waiting);",
                "Schedule(queue, slot, 0);"
            ),
            Model
        ),
        (new("captured-memory-reused", "Queue/Storage/ChunkCache.cs", "&& !chunk.IsShared", ""), Disk),
        (new("captured-file-deleted", "Queue/Storage/PayloadStore.cs", "if (IsFrozen) { _retired", "if (_isDisposed) { _retired"), Disk),
        (new("part-not-synced", "Raft/Log/Files/PartFiles.cs", "file.Sync();", ""), Disk),
        (new("snapshot-does-not-hold-parts", "Raft/Log/SnapshotWriter.cs", "_store.HoldFor(name, _table.Parts);", ""), Disk),
        (new("parts-outlive-their-snapshot", "Raft/Log/SnapshotStore.cs", "Parts.ReleaseFor(name);", ""), Disk),
    ];

    public static IEnumerable<Mutant> All => s_all.Select(static one => one.Bug);

    /// <summary>Plants each bug in turn, and returns the exit code.</summary>
    /// <exception cref="MutantException">The tests are not built, or fail without a bug.</exception>
    public static int Hunt(ulong seed)
    {
        // A passage that has changed should not be noticed only after minutes.
        Array.ForEach([.. All], static bug => bug.Apply(Sources.Root()));
        var survivors = 0;
        foreach (var bugs in s_all.GroupBy(static one => one.Test, static one => one.Bug))
        {
            if (Run(bugs.First() with { After = bugs.First().Before }, bugs.Key, seed) is { } failure)
            {
                throw new MutantException($"{bugs.Key} fails without a planted bug: {failure}");
            }

            foreach (var bug in bugs)
            {
                var found = Run(bug, bugs.Key, seed);
                survivors += found is null ? 1 : 0;
                Console.WriteLine($"{bug.Name, -34} {found ?? "SURVIVED"}");
            }
        }

        return survivors == 0 ? 0 : 1;
    }

    /// <returns>The first line of the test's failure; null if it has passed.</returns>
    private static string? Run(Mutant bug, string test, ulong seed)
    {
        var project = test.Split('.')[1] + ".Tests";
        var built = Path.Combine(Sources.Root(), "tests", project, "bin", "Release", new DirectoryInfo(AppContext.BaseDirectory).Name);
        var files = Directory.Exists(built) ? Directory.GetFiles(built) : throw new MutantException($"build tests/{project} first");
        var copy = Directory.CreateTempSubdirectory("ww-mutant-").FullName;
        try
        {
            Array.ForEach(files, file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
            File.WriteAllBytes(Path.Combine(copy, $"Wetware.{bug.Project}.dll"), MutantCompiler.Compile(bug));
            var start = new ProcessStartInfo("dotnet", [Path.Combine(copy, $"Wetware.{project}.dll"), "-noColor", "-method", test])
            {
                RedirectStandardOutput = true,
                UseShellExecute = false,
                Environment = { ["WW_SEED"] = seed.ToString(CultureInfo.InvariantCulture) },
            };
            using var tests = Process.Start(start)!;
            using var limit = new CancellationTokenSource(s_patience);
            using var end = limit.Token.Register(tests.Kill);
            var lines = tests.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
            tests.WaitForExit();
            var failure = lines.SkipWhile(static line => !line.EndsWith("[FAIL]", StringComparison.Ordinal)).ElementAtOrDefault(1);
            return tests.ExitCode == 0 ? null : failure ?? throw new MutantException($"{bug.Name}: the test ended without a result");
        }
        finally
        {
            Directory.Delete(copy, recursive: true);
        }
    }
}
