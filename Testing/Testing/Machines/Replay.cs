using System.Reflection;
using Wetware.Linearizability;
using Wetware.Linearizability.Values;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// Applies the log of a run to further instances of the state machine, and compares them with the reference instance of the run's Journal.
/// Each instance differs from the reference in one way, so a difference shows its cause. A plain second instance reveals nondeterminism.
/// One that answers no queries reveals a query that changes the state. One that loads a snapshot reveals an incomplete snapshot.
/// </summary>
internal sealed class Replay<TInput, TOutput>(MachineWorkload<TInput, TOutput> workload)
{
    /// <summary>
    /// The number of plain replays that must agree before a failure is attributed to something other than nondeterminism. A rarely
    /// nondeterministic machine can agree with itself by chance.
    /// </summary>
    private const int Confirmations = 40;

    /// <summary>
    /// The most positions in the log at which saving and loading a snapshot is tested. Each costs a replay of the remaining log.
    /// </summary>
    private const int SnapshotsMax = 8;

    private readonly Journal _journal = workload.Journal;
    private readonly Transcript _expected = new(workload.Journal.Queries, workload.Journal.Steps, workload);

    /// <param name="hasFailed">Whether the run has already failed for some reason. If so, the checks are more thorough.</param>
    public Defect? FindDefect(bool hasFailed)
    {
        var other = FindChangingQuery() ?? FindIncompleteSnapshot(hasFailed);
        for (var left = hasFailed || other is not null ? Confirmations : 1; left > 0; left--)
        {
            if (_expected.Compare(new(_journal.Registration)) is { } difference)
            {
                return Defect.Of(
                    SimulationProblem.NondeterministicApply,
                    $"nondeterministic apply: a second instance got the same log, without a snapshot, and {difference}\n"
                        + "Look for clocks, random numbers, string hash codes, static fields and I/O. The time is in MachineContext."
                );
            }
        }

        return other;
    }

    private Defect? FindChangingQuery() =>
        _journal.Queries.Length > 0 && _expected.Compare(new(_journal.Registration), asksOnlyAtEnd: true) is { } difference
            ? Defect.Of(SimulationProblem.QueryChangesState, $"a query changes the state: an instance that had answered none {difference}")
            : null;

    private Defect? FindIncompleteSnapshot(bool isThorough)
    {
        var (steps, saver) = (_journal.Steps, new MachineCore(_journal.Registration));
        var every = isThorough ? 1 : (steps.Count / SnapshotsMax) + 1;
        try
        {
            var captures = new List<(int After, MachineCapture Capture)>();
            for (var at = 0; at < steps.Count; at++)
            {
                steps[at].Entry.ApplyTo(saver);
                if ((steps.Count - 1 - at) % every == 0)
                {
                    captures.Add((at, new(saver)));
                }
            }

            foreach (var (after, capture) in captures)
            {
                if (CompareLoaded(after, capture) is { } difference)
                {
                    return Defect.Of(
                        SimulationProblem.IncompleteSnapshot,
                        $"incomplete snapshot: an instance loaded the snapshot after {workload.Describe(steps[after].Entry)}, and {difference}"
                            + LostFields(after)
                            + (capture.IsCopy ? "\nCheck also that Capture copies everything that later commands change." : "")
                    );
                }
            }

            return null;
        }
        catch (MachineStoppedException failure)
        {
            return Defect.Of(SimulationProblem.IncompleteSnapshot, $"broken snapshot: {failure.Message}", failure.InnerException);
        }
    }

    private string? CompareLoaded(int after, MachineCapture capture)
    {
        try
        {
            return _expected.CompareLoaded(MachineCapture.Load(_journal.Registration, capture.Bytes), after);
        }
        catch (MachineStoppedException failure) when (failure.InnerException is null)
        {
            // The state machine has not thrown. So the replica has rejected the loaded state, because its digest differs from the saved
            // one.
            return "had another digest";
        }
    }

    /// <summary>The fields that differ between an instance and one that has loaded its snapshot. A cache may be among them.</summary>
    private string LostFields(int after)
    {
        var (saver, values) = (_journal.Rebuild(after), new Fingerprints());
        var (saved, loaded) = (saver.Machine, _journal.Registration.Create());
        using var state = new MemoryStream(MachineCapture.StateOf(saver));
        loaded.Load(state, saver.Version);
        var lines = new List<string>();
        for (var type = saved.GetType(); type is not null && type.IsInstanceOfType(loaded); type = type.BaseType)
        {
            lines.AddRange(
                from field in type.GetFields(
                    BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
                )
                let before = field.GetValue(saved)
                let now = field.GetValue(loaded)
                where before is not Delegate && ValueText.Of(before) != ValueText.Of(now) && values.Of(before) != values.Of(now)
                select $"\n  field {field.Name.TrimStart('<').Split('>')[0]} was {ValueText.Of(before)}, and is {ValueText.Of(now)} after Load"
            );
        }

        return string.Concat(lines);
    }
}
