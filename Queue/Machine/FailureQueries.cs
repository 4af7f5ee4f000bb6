using System.Text;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Snapshots;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>The parts of answers about dead letters and pending retries. They come from indexes, and visit no other message.</summary>
internal static class FailureQueries
{
    /// <summary>Fills in the counts behind <see cref="QueueInfo.DeadLetterCount"/>, which all tools and metrics show.</summary>
    public static void FillCounts(Wire.Answer.QueueInfo.Builder wire, QueueState state, LiveQueue queue)
    {
        wire.Retrying = (uint)queue.Retries.Count;
        wire.MovedDead = (uint)state.Letters.From(queue.Name).Sum(static group => group.HasMoved ? group.Records.Count : 0);
        foreach (var (_, group) in queue.LetterGroups)
        {
            var count = group.HasMoved ? (uint)group.Records.Count : 0;
            wire.Received += count;
            if (queue.Options.AttemptsMax == 0 && state.Queues.Find(group.Source) is null)
            {
                wire.MovedDead += count;
            }
        }
    }

    /// <summary>
    /// Lists the bytes of moved dead letters by source queue. Deleted queues can leave any number of sources, so only the largest are
    /// listed.
    /// </summary>
    public static void FillMoved(Wire.Answer.Builder answer, DeadLetterLedger letters)
    {
        if (letters.Bytes == 0)
        {
            return;
        }

        var largest = letters
            .Moved.OrderByDescending(static one => one.Group.Bytes)
            .ThenBy(static one => one.Source, StringComparer.Ordinal)
            .Take(QueueLimits.QueuesMax)
            .ToArray();
        var list = answer.InitMovedLetters(largest.Length);
        for (var i = 0; i < largest.Length; i++)
        {
            var wire = list[i];
            wire.SetSource(largest[i].Source);
            wire.SetHolder(largest[i].Group.Holder.Name);
            wire.Bytes = (ulong)largest[i].Group.Bytes;
        }
    }

    public static void FillRecords(Wire.Answer.Entry.Builder entry, QueueState state, LiveQueue queue, int slot)
    {
        if (state.Letters.Find(queue, entry.Offset) is { } letter)
        {
            Fill(entry.InitDeadLetter(), letter, state.Messages.GroupOf(slot));
        }

        if (state.Letters.FindRetry(queue, entry.Offset) is { } failure)
        {
            Fill(entry.InitLastFailure(), failure, group: 0);
            var message = state.Messages.Read(slot);
            entry.Due = message.State == MessageState.Delayed ? state.Dates.DateOf(message.Deadline) : 0;
        }
    }

    /// <summary>Puts the slots of a page of an index into <c>found</c>, and describes the index in the answer.</summary>
    /// <returns>The number of slots.</returns>
    public static int Collect(
        QueueState state,
        LiveQueue queue,
        Wire.Query.Scan.Reader scan,
        Wire.Answer.Builder answer,
        Span<int> found,
        int bytesMax
    )
    {
        var index = (ScanIndex)scan.Index;
        if (index == ScanIndex.Group)
        {
            answer.IsIndexed = true;
            answer.Total = IsOpen(state, queue, scan.From) ? 1UL : 0;
            return 0;
        }

        if (index == ScanIndex.Dead)
        {
            FillHolders(answer, state.Letters.From(queue.Name));
        }

        if (Choose(state, queue, index, scan.Source.Utf8) is not { } records)
        {
            return 0;
        }

        answer.IsIndexed = true;
        answer.Total = (uint)records.Count;
        var count = 0;
        var offsets = new ulong[Math.Min(found.Length, records.Count)];
        foreach (var offset in offsets.AsSpan(0, records.CopyOffsets((int)Math.Min(scan.From, answer.Total), offsets)))
        {
            var slot = queue.Index.Find(offset);
            bytesMax -= state.Messages.Read(slot).Payload.Length + DeadLetterSnapshot.Measure(state.Letters, queue, offset);
            if (count > 0 && bytesMax < 0)
            {
                break;
            }

            found[count++] = slot;
        }

        return count;
    }

    /// <summary>Whether a message group has an open message in a queue, or in the inlet of one of its subscribers.</summary>
    private static bool IsOpen(QueueState state, LiveQueue queue, ulong group) =>
        queue.Groups.LeaderOf(group) != 0
        || Array.Exists(queue.Subscribers, subscription =>
            subscription.InletIn(state.Queues) is { } inlet && inlet.Groups.LeaderOf(group) != 0
        );

    /// <returns>Null if the index is unknown or lacks a dead message, such as one that died at cluster level 1, which had no records.</returns>
    private static RecordSet? Choose(QueueState state, LiveQueue queue, ScanIndex index, ReadOnlySpan<byte> source) =>
        index switch
        {
            ScanIndex.Retries => queue.Retries,
            ScanIndex.Received => LettersFrom(state, queue, source),
            ScanIndex.Dead when LettersFrom(state, queue, queue.Name) is var own && (uint)own.Count == queue.Dead => queue
                .Options
                .AttemptsMax == 0
                ? queue.Letters
                : own,
            _ => null,
        };

    private static RecordSet LettersFrom(QueueState state, LiveQueue holder, ReadOnlySpan<byte> source) =>
        holder.LetterGroups.GetValueOrDefault(Encoding.UTF8.GetString(source))?.Records ?? new(state.Letters.Pager);

    private static void FillHolders(Wire.Answer.Builder answer, IReadOnlyList<LetterGroup> groups)
    {
        var moved = groups.Where(static group => group.HasMoved).OrderBy(static group => group.Holder.Number).ToArray();
        var list = answer.InitHolders(moved.Length);
        for (var i = 0; i < moved.Length; i++)
        {
            var wire = list[i];
            wire.SetName(moved[i].Holder.Name);
            wire.Count = (uint)moved[i].Records.Count;
        }
    }

    private static void Fill(Wire.DeadLetter.Builder wire, DeadLetterRecord record, ulong group)
    {
        wire.SetQueue(record.Source);
        wire.SetError(record.Error);
        wire.SetStack(record.Stack?.Text ?? []);
        (wire.Offset, wire.Attempts) = (record.Offset, record.Attempts);
        (wire.Time, wire.Group) = (record.Time, group);
    }
}
