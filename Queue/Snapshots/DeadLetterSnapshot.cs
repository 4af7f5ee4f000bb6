using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Records = (int Count, System.Collections.Generic.IEnumerable<(ulong Offset, Wetware.Queue.Messages.DeadLetterRecord Record)> Items);

namespace Wetware.Queue.Snapshots;

/// <summary>
/// The format of the records that say where and why a queue's dead letters failed. It is used in snapshots and in splits (moves of queues
/// to another Raft group), from cluster level 2 on.
/// </summary>
/// <remarks>
/// From level 9 on, a list of the pending retries follows, and each record ends with the number of its stack trace. 0 means none. The
/// others count from 1 in each list, and the text follows the first use of its number.
/// </remarks>
internal static class DeadLetterSnapshot
{
    private const int RecordBytesMin = 36;

    /// <summary>About how many bytes the records of a message take at most.</summary>
    public static int Measure(DeadLetterLedger letters, LiveQueue queue, ulong offset) =>
        Measure(letters.Find(queue, offset)) + Measure(letters.FindRetry(queue, offset));

    public static void Save(ref SnapshotWriter writer, int level, Records letters, Records retries)
    {
        var hasStacks = level >= FeatureLevel.FailureRecords;
        Save(ref writer, letters, hasStacks);
        if (hasStacks)
        {
            Save(ref writer, retries, hasStacks);
        }
    }

    /// <summary>Reads records, and attaches each to its message, which must be in the queue already.</summary>
    public static void Load(SnapshotReader reader, QueueState state, LiveQueue queue)
    {
        Load(reader, state, queue, state.Letters.Set);
        if (state.Level >= FeatureLevel.FailureRecords)
        {
            Load(reader, state, queue, state.Letters.SetRetry);
        }
    }

    private static int Measure(DeadLetterRecord? record) =>
        record is null ? 0 : RecordBytesMin + record.Source.Length + record.Error.Length + (record.Stack?.Text.Length ?? 0);

    private static void Save(ref SnapshotWriter writer, Records records, bool hasStacks)
    {
        Dictionary<StackTraces.Entry, uint>? numbers = null;
        writer.UInt32((uint)records.Count);
        foreach (var (offset, record) in records.Items)
        {
            writer.UInt64(offset);
            writer.Bytes(record.Source);
            writer.UInt64(record.Offset);
            writer.UInt32(record.Attempts);
            writer.Bytes(record.Error);
            writer.UInt64(record.Time);
            if (record.Stack is { } stack)
            {
                Core.Invariant.Check(hasStacks);
                numbers ??= [];
                var isNew = numbers.TryAdd(stack, (uint)numbers.Count + 1);
                writer.UInt32(numbers[stack]);
                if (isNew)
                {
                    writer.Bytes(stack.Text);
                }
            }
            else if (hasStacks)
            {
                writer.UInt32(0);
            }
        }
    }

    private static void Load(SnapshotReader reader, QueueState state, LiveQueue queue, Action<LiveQueue, ulong, DeadLetterRecord> add)
    {
        byte[] source = [];
        List<StackTraces.Entry?> stacks = [null];
        ulong? previous = null;
        for (var left = reader.Count((long)queue.Live, RecordBytesMin); left > 0; left--)
        {
            var offset = reader.UInt64();
            var name = reader.Bytes(QueueLimits.QueueNameBytesMax);
            source = name.SequenceEqual(source) ? source : name.ToArray();
            var (before, attempts) = (reader.UInt64(), reader.UInt32());
            var error = DeadLetterRecord.Shorten(reader.Bytes(QueueLimits.ErrorBytesMax), QueueLimits.ErrorBytesMax).ToArray();
            var time = reader.UInt64();
            var stack = state.Level >= FeatureLevel.FailureRecords ? reader.UInt32() : 0;
            SnapshotReader.Require(stack <= stacks.Count && !(offset <= previous), "the snapshot's dead letters are out of order");
            if (stack == stacks.Count)
            {
                stacks.Add(state.Letters.Stacks.Intern(reader.Bytes(QueueLimits.StackBytesMax), bytesMax: long.MaxValue));
            }

            var slot = queue.Index.Find(offset);
            SnapshotReader.Require(slot != 0, "the snapshot describes a dead letter that it lacks");
            var bytes = state.Messages.Read(slot).Payload.Length;
            add(queue, offset, new(source, before, attempts, error, time) { PayloadBytes = bytes, Stack = stacks[(int)stack] });
            previous = offset;
            state.Messages.MakeRoom();
        }
    }
}
