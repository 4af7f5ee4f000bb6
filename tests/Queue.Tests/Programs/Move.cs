using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Programs;

/// <summary>An operation of a transaction.</summary>
internal abstract record Move
{
    public abstract IEnumerable<Move> Simpler { get; }

    public virtual bool Makes(QueueWorld world) => true;

    public abstract QueueOperation Operation(QueueWorld world);
}

/// <param name="Queue">The number of the queue.</param>
/// <param name="Key">0 for a message without a key.</param>
/// <param name="Length">The length of the payload.</param>
/// <param name="Delay">The delay in milliseconds.</param>
/// <param name="Priority">The priority.</param>
/// <param name="TimeToLive">The time to live in milliseconds; 0 for no limit.</param>
/// <param name="Headers">The length of the headers.</param>
/// <param name="Group">The number of its group; 0 for none.</param>
/// <param name="IsScheduled">
/// Whether the delay is sent as a point in time, counted from the previous command. That time can have passed when this command is applied.
/// </param>
internal sealed record Enqueue(
    uint Queue,
    byte Key,
    int Length,
    int Delay,
    byte Priority = 0,
    int TimeToLive = 0,
    int Headers = 0,
    int Group = 0,
    bool IsScheduled = false
) : Move
{
    public override IEnumerable<Move> Simpler =>
        [
            .. Shrinking.Number(Length).Select(less => this with { Length = less }),
            .. Shrinking.Number(Delay).Select(less => this with { Delay = less }),
            .. Shrinking.Number(Priority).Select(less => this with { Priority = (byte)less }),
            .. Shrinking.Number(TimeToLive).Select(less => this with { TimeToLive = less }),
            .. Shrinking.Number(Group).Select(less => this with { Group = less }),
            .. Shrinking.Number(Headers).Select(less => this with { Headers = less }),
        ];

    public override QueueOperation Operation(QueueWorld world)
    {
        // Each message has different bytes.
        var payload = new byte[Length];
        payload.AsSpan().Fill((byte)(Length + Key + world.Leases.Count));
        var delay = (uint)Delay + (IsScheduled ? world.Model.Clock : 0);
        var operation =
            Key == 0
                ? QueueOperation.Enqueue(new QueueId(Queue), payload, delay)
                : QueueOperation.Enqueue(new QueueId(Queue), new[] { Key }, payload, delay);
        return operation with
        {
            Priority = Priority,
            IsScheduled = IsScheduled,
            TimeToLiveMilliseconds = (ulong)TimeToLive,
            Headers = new byte[Headers],
            Group = (ulong)Group,
        };
    }

    public override string ToString() =>
        $"enqueue {Length} bytes to queue {Queue}"
        + (Key == 0 ? "" : $" with key {Key}")
        + (Delay == 0 ? "" : $" in {Delay} ms")
        + (IsScheduled ? " by the clock" : "")
        + (Priority == 0 ? "" : $" with priority {Priority}")
        + (TimeToLive == 0 ? "" : $" for {TimeToLive} ms")
        + (Group == 0 ? "" : $" in group {Group}")
        + (Headers == 0 ? "" : $" with {Headers} bytes of headers");
}

/// <param name="Kind">What to do with the message.</param>
/// <param name="Back">The lease, counted back from the newest.</param>
/// <param name="Milliseconds">The delay of a nack, the visibility of an extension.</param>
/// <param name="GivesBack">Whether a nack gives the attempt back.</param>
/// <param name="IsUnseen">Whether a nack says that no handler saw the message.</param>
/// <param name="Verdict">What a revive does with a pending retry. A nack is final if this gives up. With any, a drop cancels the message or its successor.</param>
internal sealed record OnLease(
    OperationKind Kind,
    int Back,
    int Milliseconds,
    bool GivesBack,
    bool IsUnseen = false,
    RetryAction Verdict = default
) : Move
{
    public override IEnumerable<Move> Simpler => Shrinking.Number(Back).Select(less => this with { Back = less });

    public override bool Makes(QueueWorld world) => Back < world.Leases.Count;

    public override QueueOperation Operation(QueueWorld world)
    {
        var (queue, token) = world.Leases[^(Back + 1)];
        return Kind switch
        {
            OperationKind.Ack => QueueOperation.Ack(queue, token),
            OperationKind.Nack => QueueOperation.Nack(queue, token, (uint)Milliseconds, GivesBack) with
            {
                Error = Back == 1 ? null : $"{token}",
                KeepsPlace = Back != 2,
                IsUnseen = IsUnseen,
                IsFinal = Verdict == RetryAction.GiveUp,
            },
            OperationKind.Extend => QueueOperation.Extend(queue, token, (uint)Milliseconds),
            OperationKind.Revive => QueueOperation.Revive(queue, token.Offset) with { RetryAction = Verdict },
            _ when Verdict != RetryAction.None => QueueOperation.Drop(queue, token.Offset + (ulong)Verdict - 1) with { Cancels = true },
            _ => QueueOperation.Drop(queue, token.Offset),
        };
    }

    public override string ToString() =>
        $"{Kind} {(Back == 0 ? "the last lease" : $"the lease {Back} before the last")}"
        + (Milliseconds == 0 ? "" : $" for {Milliseconds} ms")
        + (Verdict == default ? "" : $" to {Verdict}")
        + (GivesBack ? " without counting the attempt" : "")
        + (IsUnseen ? ", unseen" : "");
}

/// <param name="Kind">What to do with the key.</param>
/// <param name="Key">The key.</param>
/// <param name="Length">The length of the new value.</param>
/// <param name="TimeToLive">Milliseconds until it is deleted; 0 for never.</param>
/// <param name="IsWrong">Whether an expectation is wrong.</param>
internal sealed record OnKey(OperationKind Kind, string Key, int Length, int TimeToLive, bool IsWrong) : Move
{
    public override IEnumerable<Move> Simpler =>
        [
            .. Shrinking.Number(Length).Select(less => this with { Length = less }),
            .. Shrinking.Number(TimeToLive).Select(less => this with { TimeToLive = less }),
        ];

    public override QueueOperation Operation(QueueWorld world)
    {
        var key = System.Text.Encoding.UTF8.GetBytes(Key);
        var value = new byte[Length];
        value.AsSpan().Fill((byte)(Length + world.Model.Keys.Changes.Count));
        return Kind switch
        {
            OperationKind.Put => QueueOperation.Put(key, value, (ulong)TimeToLive),
            OperationKind.Delete => QueueOperation.Delete(key),
            // A wrong revision is the next or the previous one.
            _ => QueueOperation.Expect(key, world.Model.Keys.RevisionOf(Key) ^ (IsWrong ? 1UL : 0)),
        };
    }

    public override string ToString() =>
        $"{Kind} {Key}"
        + (
            Kind == OperationKind.Put ? $" = {Length} bytes for {TimeToLive} ms"
            : IsWrong ? " wrongly"
            : ""
        );
}
