using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>A log, and how one instance of a state machine behaved after each entry. Other instances are compared with it.</summary>
internal sealed class Transcript(byte[][] queries, List<(LogEntry Entry, Observation Seen)> steps, INarrator narrator)
{
    /// <summary>
    /// Applies the rest of the log to an instance. Describes the first way in which it behaves differently from this transcript; null if
    /// there is none.
    /// </summary>
    /// <param name="core">The instance.</param>
    /// <param name="first">The position of its next entry.</param>
    /// <param name="asksOnlyAtEnd">Whether the instance is queried only after the last entry, instead of after each one.</param>
    /// <param name="prepare">Runs before each entry.</param>
    public string? Compare(MachineCore core, int first = 0, bool asksOnlyAtEnd = false, Action? prepare = null)
    {
        for (var at = first; at < steps.Count; at++)
        {
            var entry = steps[at].Entry;
            try
            {
                prepare?.Invoke();
                if (
                    Differ(at, Observation.Of(core, entry.ApplyTo(core), asksOnlyAtEnd && at < steps.Count - 1 ? [] : queries)) is
                    { } difference
                )
                {
                    return difference;
                }
            }
            catch (MachineStoppedException failure)
            {
                return $"threw at {narrator.Describe(entry)}: {failure.InnerException?.Message ?? failure.Message}";
            }
        }

        return null;
    }

    /// <summary>
    /// Compares an instance that has loaded the snapshot after an entry: first its state, and then its behaviour on the rest of the log.
    /// </summary>
    public string? CompareLoaded(MachineCore loaded, int after) =>
        Differ(after, Observation.Of(loaded, steps[after].Seen.Reply, queries)) ?? Compare(loaded, after + 1);

    /// <summary>Describes two differing replies for a report. If their decoded outputs look the same, it shows their bytes.</summary>
    private static string Both(byte[] got, byte[] expected, Func<byte[], string> show) =>
        show(got) == show(expected)
            ? $"the bytes {Replies.Show(got)} instead of {Replies.Show(expected)}"
            : $"{show(got)} instead of {show(expected)}";

    private string? Differ(int at, Observation got)
    {
        var (entry, expected) = steps[at];
        if (!got.Reply.AsSpan().SequenceEqual(expected.Reply))
        {
            return $"replied to {narrator.Describe(entry)} with {Both(got.Reply, expected.Reply, reply => narrator.Describe(entry, reply))}";
        }

        for (var i = 0; i < got.Answers.Length; i++)
        {
            if (!got.Answers[i].AsSpan().SequenceEqual(expected.Answers[i]))
            {
                return $"answered {narrator.DescribeQuery(i)} after {narrator.Describe(entry)} with "
                    + Both(got.Answers[i], expected.Answers[i], answer => narrator.DescribeAnswer(i, answer));
            }
        }

        var what = Observation.CompareMessages(got.Messages, expected.Messages)
            ?? (got.NextDue != expected.NextDue ? "had another timer" : null)
            ?? (got.Digest != expected.Digest && expected.Digest is not null ? "had another digest" : null);
        return what is null ? null : $"{what} after {narrator.Describe(entry)}";
    }
}
