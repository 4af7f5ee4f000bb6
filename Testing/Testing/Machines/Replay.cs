using System.Reflection;
using Wetware.Linearizability;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// Applies the log of a run to further instances, and compares them with the journal. Each differs from the journal's instance in one way,
/// so a difference names its cause: nothing but the instance, the absence of queries, or a snapshot.
/// </summary>
internal sealed class Replay<TInput, TOutput>(MachineWorkload<TInput, TOutput> workload)
{
    /// <summary>Replays before another cause is blamed. A machine that is rarely nondeterministic can agree with itself by chance.</summary>
    private const int Confirmations = 40;

    /// <summary>Places in the log at which a snapshot is tried. Each costs a replay of the rest.</summary>
    private const int SnapshotsMax = 8;

    private readonly Journal _journal = workload.Journal;

    /// <param name="hasFailed">Whether the run has failed for some reason, so that no effort is spared.</param>
    public Defect? FindDefect(bool hasFailed)
    {
        var other = FindChangingQuery() ?? FindIncompleteSnapshot(hasFailed);
        for (var left = hasFailed || other is not null ? Confirmations : 1; left > 0; left--)
        {
            if (Compare(new(_journal.Registration), 0, _journal.Queries) is { } difference)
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
        _journal.Queries.Length > 0 && Compare(new(_journal.Registration), 0, [], asksAtEnd: true) is { } difference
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
                var loaded = MachineCapture.Load(_journal.Registration, capture.Bytes);
                if (
                    (
                        Differ(after, Observation.Of(loaded, steps[after].Seen.Reply, _journal.Queries))
                        ?? Compare(loaded, after + 1, _journal.Queries)
                    ) is
                    { } difference
                )
                {
                    return Defect.Of(
                        SimulationProblem.IncompleteSnapshot,
                        $"incomplete snapshot: an instance loaded the snapshot after {workload.Describe(steps[after].Entry)}, and {difference}"
                            + LostFields(after, capture)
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

    /// <summary>The fields that differ between an instance and one that has loaded its snapshot. A cache may be among them.</summary>
    private string LostFields(int after, MachineCapture capture)
    {
        var (saver, values) = (new MachineCore(_journal.Registration), new Structure());
        _journal.Steps[..(after + 1)].ForEach(step => step.Entry.ApplyTo(saver));
        var (saved, loaded) = (saver.Machine, MachineCapture.Load(_journal.Registration, capture.Bytes).Machine);
        var lines = new List<string>();
        for (var type = saved.GetType(); type is not null && type.IsInstanceOfType(loaded); type = type.BaseType)
        {
            lines.AddRange(
                from field in type.GetFields(
                    BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
                )
                let before = field.GetValue(saved)
                let now = field.GetValue(loaded)
                where before is not Delegate && ValueText.Of(before) != ValueText.Of(now) && !values.AreEqual(before, now)
                select $"\n  field {field.Name.TrimStart('<').Split('>')[0]} was {ValueText.Of(before)}, and is {ValueText.Of(now)} after Load"
            );
        }

        return string.Concat(lines);
    }

    /// <summary>Applies the rest of the log to an instance. Returns its first difference from the journal, or null.</summary>
    private string? Compare(MachineCore core, int first, byte[][] queries, bool asksAtEnd = false)
    {
        for (var at = first; at < _journal.Steps.Count; at++)
        {
            var entry = _journal.Steps[at].Entry;
            try
            {
                var asked = asksAtEnd && at == _journal.Steps.Count - 1 ? _journal.Queries : queries;
                if (Differ(at, Observation.Of(core, entry.ApplyTo(core), asked)) is { } difference)
                {
                    return difference;
                }
            }
            catch (MachineStoppedException failure)
            {
                return $"threw at {workload.Describe(entry)}: {failure.InnerException?.Message ?? failure.Message}";
            }
        }

        return null;
    }

    private string? Differ(int at, Observation got)
    {
        var (entry, expected) = _journal.Steps[at];
        if (!got.Reply.AsSpan().SequenceEqual(expected.Reply))
        {
            return $"replied to {workload.Describe(entry)} with {Both(got.Reply, expected.Reply, reply => workload.Describe(entry, reply))}";
        }

        for (var i = 0; i < got.Answers.Length; i++)
        {
            if (!got.Answers[i].AsSpan().SequenceEqual(expected.Answers[i]))
            {
                var query = workload.Queries[i];
                return $"answered '{ValueText.Of(query)}' after {workload.Describe(entry)} with "
                    + Both(got.Answers[i], expected.Answers[i], answer => workload.Describe(query, answer));
            }
        }

        var what =
            got.Messages.Length != expected.Messages.Length
            || got.Messages.Zip(expected.Messages).Any(static pair => !AreEqual(pair.First, pair.Second))
                ? "other published messages"
            : got.NextDue != expected.NextDue ? "another timer"
            : got.Digest != expected.Digest ? "another digest"
            : null;
        return what is null ? null : $"had {what} after {workload.Describe(entry)}";
    }

    private static bool AreEqual(PublishedMessage one, PublishedMessage other) =>
        one.Queue == other.Queue && one.Payload.Span.SequenceEqual(other.Payload.Span);

    /// <summary>Two replies. They may differ in bytes that the output does not show.</summary>
    private static string Both(byte[] got, byte[] expected, Func<byte[], string> show) =>
        show(got) == show(expected)
            ? $"the bytes {ValueText.Printable(Convert.ToHexString(got))} instead of {ValueText.Printable(Convert.ToHexString(expected))}"
            : $"{show(got)} instead of {show(expected)}";
}
