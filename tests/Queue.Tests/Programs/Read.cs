using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Programs;

/// <summary>A client reads a stream, gets or lists keys, or watches them. The <c>QueueMachine</c> must answer like the model.</summary>
internal sealed class Read(string text, Func<Model, QueueQuery> query) : Step<ReplicaPair, QueueWorld>
{
    public static Gen<Read> Any { get; } =
        from queue in Gen.Choose(1, 5).Select(number => new QueueId((uint)number))
        from number in Gen.Choose(0, 12).Select(number => (ulong)number)
        from count in Gen.Choose(1, 6)
        from key in Gen.Elements("a", "ab", "b", "ba", "d")
        let bytes = Encoding.UTF8.GetBytes(key)
        from read in Gen.Elements<Read>(
            new($"read {count} of queue {queue} from offset {number}", _ => QueueQuery.Scan(queue, number, count)),
            new($"read {count} dead of queue {queue}", _ => QueueQuery.Scan(queue, 0, count, deadOnly: true)),
            new($"read queue {queue} from {number * 300} ms ago", model =>
                QueueQuery.Scan(queue, 0, count, since: Back(model.Clock, number * 300))
            ),
            new($"get {key}", _ => QueueQuery.Get(bytes)),
            new($"list {key}*", _ => QueueQuery.List(bytes)),
            new($"list after {key}", _ => QueueQuery.List(default, bytes)),
            new($"watch {key}* from {number} revisions ago", model => QueueQuery.Changes(bytes, Back(model.Keys.Revision + 1, number)))
        )
        select read;

    public static void Compare(Model model, QueueQuery query, QueueAnswer answer)
    {
        if (query.Kind == QueryKind.Scan)
        {
            CompareScan(model, query, answer);
            return;
        }

        var keys = query.Kind switch
        {
            QueryKind.Get => model.Keys.All.Values.Where(key => key.Key.Length == query.Key.Length),
            QueryKind.List => model.Keys.All.Values.Where(key => key.Key.Span.SequenceCompareTo(query.After.Span) > 0),
            _ => model.Keys.Changes.Where(change => change.Revision >= query.From),
        };
        Assert.Equal(ModelKeys.Text(keys.Where(key => key.Key.Span.StartsWith(query.Key.Span))), ModelKeys.Text(answer.Keys));
        Assert.Equal(model.Keys.Revision + (query.Kind == QueryKind.Changes ? 1UL : 0), answer.Revision);
    }

    public QueueQuery Query(Model model) => query(model);

    public override QueueWorld Run(QueueWorld world) => world with { Last = null };

    public override string ToString() => text;

    protected override void Verify(ReplicaPair actual, QueueWorld world) =>
        Compare(world.Model, query(world.Model), actual.Ask(query(world.Model)));

    private static ulong Back(ulong from, ulong steps) => from > steps ? from - steps : 1;

    private static void CompareScan(Model model, QueueQuery query, QueueAnswer answer)
    {
        if (model.Queues.FirstOrDefault(queue => queue.Number == query.Queue.Value) is not { } queue)
        {
            Assert.Equal(QueueStatus.QueueUnknown, answer.Status);
            return;
        }

        // A read from a time can start up to a second early.
        var early = answer.Entries.Select(entry => queue.Times[(int)entry.Offset]).Where(time => time + 1_000 > query.Since);
        var since = early.Append(query.Since).Min();
        var wanted = queue.Messages.FindAll(one =>
            one.Offset >= query.From
            && queue.Times[(int)one.Offset] >= since
            && (query.DeadOnly ? one.State == MessageState.Dead : !model.IsOverdue(one))
        );
        Assert.Equal(
            wanted.Take(query.Count).Select(one => (one.Offset, one.State, one.Attempts, one.Priority, Crc32C.Of(one.Payload))),
            answer.Entries.Select(one => (one.Offset, one.State, one.Attempts, one.Priority, Crc32C.Of(one.Payload.Span)))
        );
        Assert.Equal(wanted.Skip(query.Count), wanted.Where(one => one.Offset >= answer.Next));
    }
}
