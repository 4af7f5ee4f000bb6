using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>A scenario as one build of a state machine has run it. Do not rename the members: later builds read this from a file.</summary>
internal sealed record RecordedRun(RecordedRun.Query[] Queries, RecordedRun.Step[] Steps) : INarrator
{
    /// <summary>Entries between two recorded snapshots.</summary>
    private const int SnapshotEntries = 8;

    public static RecordedRun Of(Journal journal, INarrator narrator)
    {
        var (core, steps) = (new MachineCore(journal.Registration), new List<Step>());
        var largest = FindLargestState(journal);
        foreach (var (entry, seen) in journal.Steps)
        {
            entry.ApplyTo(core);
            var snapshot =
                steps.Count == largest || (journal.Steps.Count - 1 - steps.Count) % SnapshotEntries == 0
                    ? new Snapshot(new MachineCapture(core).Bytes, MachineCapture.StateOf(core))
                    : null;
            steps.Add(new(narrator.Describe(entry), entry.Index.Value, entry.Time, entry.Request, seen, snapshot));
        }

        return new([.. journal.Queries.Select((query, at) => new Query(narrator.DescribeQuery(at), query))], [.. steps]);
    }

    /// <summary>
    /// Replays the recorded log on the given build. Describes its first difference from the recording; null if there is none.
    /// </summary>
    public string? Compare(MachineRegistration build, bool comparesBytes)
    {
        var steps = Steps.Select(static step => (Entry: new LogEntry(new(step.Index), step.Time, step.Request), step.Seen)).ToList();
        var (expected, saver) = (
            new Transcript(Array.ConvertAll(Queries, static query => query.Bytes), steps, this),
            new MachineCore(build)
        );
        var difference = expected.Compare(new(build));
        for (var at = 0; at < Steps.Length && difference is null; at++)
        {
            steps[at].Entry.ApplyTo(saver);
            difference = Steps[at].Snapshot is { } snapshot ? CompareSnapshot(at, snapshot) : null;
        }

        return difference;

        string? CompareSnapshot(int at, Snapshot snapshot)
        {
            try
            {
                if (expected.CompareLoaded(MachineCapture.Load(build, snapshot.Whole), at) is { } loaded)
                {
                    return $"loaded the recorded snapshot after {Steps[at].Name}, and {loaded}";
                }

                return comparesBytes && MachineCapture.StateOf(saver) is var state && !state.AsSpan().SequenceEqual(snapshot.State)
                    ? $"saved the snapshot of version {saver.Version} after {Steps[at].Name} as {Replies.Show(state)} instead of {Replies.Show(snapshot.State)}; if the earlier build can load that, set AllowsOtherSnapshotBytes"
                    : null;
            }
            catch (MachineStoppedException failure)
            {
                return $"failed at the recorded snapshot after {Steps[at].Name}: {failure.Message}";
            }
        }
    }

    /// <summary>The step after which the state is largest, so that its snapshot covers most of the format.</summary>
    private static int FindLargestState(Journal journal)
    {
        var core = new MachineCore(journal.Registration);
        var sizes = new List<int>();
        foreach (var (entry, _) in journal.Steps)
        {
            entry.ApplyTo(core);
            sizes.Add(MachineCapture.StateOf(core).Length);
        }

        return sizes.IndexOf(sizes.DefaultIfEmpty().Max());
    }

    public string Describe(LogEntry entry) => Array.Find(Steps, step => step.Index == entry.Index.Value)!.Name;

    public string Describe(LogEntry entry, byte[] reply) => Replies.Show(reply, isQuery: false, static body => Replies.Show(body));

    public string DescribeQuery(int query) => Queries[query].Name;

    public string DescribeAnswer(int query, byte[] answer) => Replies.Show(answer, isQuery: true, static body => Replies.Show(body));

    public sealed record Query(string Name, byte[] Bytes);

    public sealed record Step(string Name, ulong Index, ulong Time, byte[] Request, Observation Seen, Snapshot? Snapshot);

    /// <param name="Whole">The snapshot of the replica.</param>
    /// <param name="State">The part of the snapshot that the user's state machine has written.</param>
    public sealed record Snapshot(byte[] Whole, byte[] State);
}
