using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// Finds a state machine's dependence on things that are equal within one process, but differ between real replicas: the wall clock and the
/// hashes of strings. It compares rewritten copies of the machine that differ in only one of the two. No copy uses the clock or the hashes
/// of this process, so the same seed reproduces a finding.
/// </summary>
internal sealed class ProcessComparison(MachineRegistration registration) : IDisposable
{
    private const string Concurrent = "System.Collections.Concurrent";

    /// <summary>The wall clock of the baseline copy: noon on a Wednesday.</summary>
    private static readonly DateTime s_date = new(2025, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    /// <summary>
    /// Wall clocks for the other copies: before and after any date that a state machine is likely to compare with, on weekends and at other
    /// hours.
    /// </summary>
    private static readonly DateTime[] s_otherDates =
    [
        new(1969, 6, 15, 3, 17, 41, DateTimeKind.Utc),
        new(2226, 12, 30, 22, 58, 7, DateTimeKind.Utc),
    ];

    /// <summary>
    /// The hash seeds of the copies. The second inverts each bit of the first seed's hashes, and the third gives other collisions.
    /// </summary>
    private static readonly int[] s_hashSeeds = [0, -1, 1];

    /// <summary>
    /// The sets of base libraries to rewrite, tried in order. A rewritten type cannot be passed to code that is not rewritten, so if the
    /// state machine fails with the first set, the smaller one is used.
    /// </summary>
    private readonly Queue<string[]> _libraries = new([
        [Concurrent, "System.Collections.Immutable"],
        [Concurrent],
    ]);
    private OtherProcess[] _processes = [];

    /// <summary>Why the machine's code cannot be copied; null if it can.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Whether all copies of the state machine have saved equal states as equal bytes.</summary>
    public bool HasStableSnapshots { get; private set; } = true;

    public Defect? FindDefect(Journal journal, INarrator narrator)
    {
        if (Observe(journal, narrator) is not var (expected, snapshot, saved))
        {
            HasStableSnapshots = false;
            return null;
        }

        if (_processes[0].Run(s_date, (copy, _) => expected.Compare(new(copy))) is { } unstable)
        {
            return Blame("is not deterministic: a second instance in a new process", unstable, "Look for static fields.");
        }

        foreach (var date in s_otherDates)
        {
            var pause = TimeSpan.FromMilliseconds(date < s_date ? 1_301 : 90_061_001);
            if (_processes[0].Run(date, (copy, host) => Compare(copy, () => host.Elapsed += pause)) is { } difference)
            {
                return Blame("depends on the wall clock: an instance with another clock", difference, "Use MachineContext.Time.");
            }
        }

        return
            _processes
                .Skip(1)
                .Select(process => process.Run(s_date, (copy, _) => Compare(copy, null)))
                .FirstOrDefault(static found => found is not null)
                is { } other
            ? Blame(
                "depends on hash codes: an instance with the string hashes of another process",
                other,
                "Use a stable hash, and sort what comes out of a hash table."
            )
            : null;

        string? Compare(MachineRegistration copy, Action? prepare)
        {
            try
            {
                var core = new MachineCore(copy);
                var difference = expected.Compare(core, prepare: prepare);
                HasStableSnapshots &= difference is null && MachineCapture.StateOf(core).AsSpan().SequenceEqual(saved);
                return difference
                    ?? expected
                        .CompareLoaded(MachineCapture.Load(copy, snapshot), journal.Steps.Count / 2)
                        ?.Insert(0, "loaded a snapshot, and ");
            }
            catch (MachineStoppedException failure)
            {
                return $"stopped: {failure.Message}";
            }
        }
    }

    public void Dispose() => Array.ForEach(_processes, static process => process.Dispose());

    private static Defect Blame(string cause, string difference, string remedy) =>
        Defect.Of(SimulationProblem.NondeterministicApply, $"the machine {cause} {difference}\n{remedy}");

    /// <summary>
    /// Runs the baseline copy, and returns its behaviour, its snapshot from the middle of the log, and its final state. Null if no
    /// rewritten copy works.
    /// </summary>
    private (Transcript, byte[], byte[])? Observe(Journal journal, INarrator narrator)
    {
        while (_processes.Length > 0 || _libraries.Count > 0)
        {
            if (_processes.Length == 0 && _libraries.Dequeue() is var libraries)
            {
                _processes = Array.ConvertAll(s_hashSeeds, seed => new OtherProcess(registration, seed, libraries));
            }

            try
            {
                Obstacle = null;
                return _processes[0]
                    .Run(s_date, (copy, _) =>
                    {
                        var core = new MachineCore(copy);
                        var steps = journal.Steps.ConvertAll(step =>
                            (step.Entry, Observation.Of(core, step.Entry.ApplyTo(core), journal.Queries))
                        );
                        return (
                            new Transcript(journal.Queries, steps, narrator),
                            new MachineCapture(journal.Rebuild(steps.Count / 2, copy)).Bytes,
                            MachineCapture.StateOf(core)
                        );
                    });
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                Obstacle =
                    $"a rewritten copy of the machine does not run, so clocks and hashes were not varied: {failure.GetBaseException().Message}";
                Dispose();
                _processes = [];
            }
        }

        return null;
    }
}
