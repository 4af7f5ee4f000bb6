using System.ComponentModel;
using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>An operation of a transaction. Payloads and keys must not change until the command is encoded.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct QueueOperation
{
    /// <summary>The kind of the operation.</summary>
    internal OperationKind Kind { get; private init; }

    /// <summary>The queue.</summary>
    internal QueueId Queue { get; private init; }

    /// <summary>The lease. Revive, Drop and ExpectOffset use its offset only.</summary>
    internal LeaseToken Token { get; private init; }

    /// <summary>The delay of an enqueue or nack, or the new duration of an extended lease.</summary>
    internal ulong Milliseconds { get; private init; }

    /// <summary>
    /// Whether <c>Milliseconds</c> holds a new message's delivery date in Unix milliseconds, instead of a delay. The date may be in the
    /// past.
    /// </summary>
    internal bool IsScheduled { get; init; }

    /// <summary>Whether a nack gives the attempt back, so that the lease does not count towards the queue's limit on attempts.</summary>
    internal bool GivesBack { get; private init; }

    /// <summary>
    /// For a nack, why the attempt failed. A dead letter keeps the first <see cref="QueueLimits.ErrorBytesMax"/> bytes of this text.
    /// </summary>
    internal string? Error { get; init; }

    /// <summary>The expected revision of a key.</summary>
    internal ulong Revision { get; private init; }

    /// <summary>
    /// The time after which a key or a new message is deleted; 0 for never. A message is not deleted while it is leased or dead.
    /// </summary>
    internal ulong TimeToLiveMilliseconds { get; init; }

    /// <summary>The priority of a new message, up to <see cref="QueueLimits.PriorityMax"/>. Higher ones are leased first.</summary>
    internal byte Priority { get; init; }

    /// <summary>
    /// The number of a new message's group; 0 for none. One message of a group at a time is ready, delayed or leased.
    /// </summary>
    internal ulong Group { get; init; }

    /// <summary>The headers of a new message, encoded by <see cref="HeaderCodec"/>; empty for none.</summary>
    internal ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>The dedupe key of a message, if the queue requires one, or the key to change.</summary>
    internal ReadOnlyMemory<byte>? Key { get; private init; }

    /// <summary>The payload of a message, or the value of a key.</summary>
    internal ReadOnlyMemory<byte> Payload { get; private init; }

    /// <summary>
    /// For a new message of a packed queue with lanes (a crawl's queue of URLs): whether it is held back until all messages without this
    /// flag have left.
    /// </summary>
    internal bool IsHeld { get; init; }

    /// <summary>Whether a nack that <see cref="GivesBack"/> makes its message the next of its priority. From cluster level 9 on.</summary>
    internal bool KeepsPlace { get; init; }

    /// <summary>
    /// Whether no handler saw the message of a nack that <see cref="GivesBack"/> without a delay. From cluster level 10 on, the lease then
    /// counts as no delivery, and the message's next lease gets the same token. So send nothing with the token after this operation.
    /// </summary>
    internal bool IsUnseen { get; init; }

    /// <summary>Whether the message of a nack dies, whatever attempts it has left. From cluster level 10 on.</summary>
    internal bool IsFinal { get; init; }

    /// <summary>Makes a revive act on a pending retry instead of a dead message. From cluster level 10 on.</summary>
    internal RetryAction RetryAction { get; init; }

    /// <summary>Makes a drop act on a message that was never leased, instead of a dead one. From cluster level 10 on.</summary>
    internal bool Cancels { get; init; }

    /// <summary>
    /// Whether the whole transaction fails if the queue has reached its limit of accepted messages, instead of only this message being
    /// skipped. From cluster level 5 on.
    /// </summary>
    internal bool IsRequired { get; init; }

    /// <summary>Makes an enqueue a dead letter wherever it can never be stored. Only for outboxes, from cluster level 11 on.</summary>
    internal bool IsDelivery { get; init; }

    /// <summary>
    /// Whether the transaction acks or nacks messages of several queues. Later splits of their shard do not choose these queues to move.
    /// An operator can still move one of them by naming it, which separates it from the others.
    /// </summary>
    internal bool IsTied { get; init; }

    /// <summary>Whether the client has yet to add the trace context to a new message's headers. This flag is not sent.</summary>
    internal bool TakesTrace { get; init; }

    /// <summary>The new rate limit of a lane, which is a part of a queue such as one host of a crawl.</summary>
    internal LaneRateLimit? NewPace { get; private init; }

    /// <summary>In a nack or a mark of a dead letter: the stack trace in UTF-8.</summary>
    internal ReadOnlyMemory<byte> Stack
    {
        get => Payload;
        init => Payload = value;
    }

    /// <summary>Whether the outcome of a nack has a <see cref="NackFate"/>.</summary>
    internal bool ReportsFate { get; init; }

    /// <summary>In a revive or a drop: the offset of the dead message.</summary>
    internal ulong DeadOffset => Token.Offset;

    /// <summary>In a condition on a queue: the offset that its next message must get.</summary>
    internal ulong ExpectedOffset => Token.Offset;

    /// <summary>In an enqueue: the delay in milliseconds, or the date in Unix milliseconds if it <see cref="IsScheduled"/>.</summary>
    internal ulong DelayOrDate => Milliseconds;

    /// <summary>In a nack: the milliseconds until the message is ready again.</summary>
    internal ulong NackDelay => Milliseconds;

    /// <summary>In an extension: the new duration of the lease in milliseconds.</summary>
    internal uint Visibility => (uint)Milliseconds;

    /// <summary>Returns the operation for the keys or queues of a placement group (shard).</summary>
    internal QueueOperation In(GroupId group) => this with { Queue = Queue with { Group = group } };

    /// <summary>Returns the operation addressed to a queue. An operation on a key then follows that queue if a split moves it.</summary>
    internal QueueOperation Beside(QueueId queue) => this with { Queue = queue };

    /// <summary>Returns the operation with copies of its bytes, which it adds to a buffer that has room for them.</summary>
    internal QueueOperation CopyTo(PooledBuffer buffer) =>
        // The cast keeps a missing key null. Without it, null would convert to an empty memory.
        this with
        {
            Key = Key is { } key ? (ReadOnlyMemory<byte>?)buffer.Append(key.Span) : default,
            Payload = buffer.Append(Payload.Span),
            Headers = buffer.Append(Headers.Span),
        };

    /// <summary>Enqueues a message in a queue that does not use dedupe keys.</summary>
    internal static QueueOperation Enqueue(QueueId queue, ReadOnlyMemory<byte> payload, ulong delayMilliseconds = 0) =>
        new()
        {
            Kind = OperationKind.Enqueue,
            Queue = queue,
            Payload = payload,
            Milliseconds = delayMilliseconds,
        };

    /// <summary>Enqueues a message with a dedupe key, unless the queue has accepted that key before.</summary>
    internal static QueueOperation Enqueue(
        QueueId queue,
        ReadOnlyMemory<byte> key,
        ReadOnlyMemory<byte> payload,
        ulong delayMilliseconds = 0
    ) =>
        new()
        {
            Kind = OperationKind.Enqueue,
            Queue = queue,
            Key = key,
            Payload = payload,
            Milliseconds = delayMilliseconds,
        };

    /// <summary>Removes a leased message, because its work is done.</summary>
    internal static QueueOperation Ack(QueueId queue, LeaseToken token) =>
        new()
        {
            Kind = OperationKind.Ack,
            Queue = queue,
            Token = token,
        };

    /// <summary>Ends a lease early. The message is ready again after the delay.</summary>
    internal static QueueOperation Nack(QueueId queue, LeaseToken token, ulong delayMilliseconds = 0, bool givesBack = false) =>
        new()
        {
            Kind = OperationKind.Nack,
            Queue = queue,
            Token = token,
            Milliseconds = delayMilliseconds,
            GivesBack = givesBack,
        };

    /// <summary>Extends a lease, so that it ends <c>visibilityMilliseconds</c> from now.</summary>
    internal static QueueOperation Extend(QueueId queue, LeaseToken token, uint visibilityMilliseconds) =>
        new()
        {
            Kind = OperationKind.Extend,
            Queue = queue,
            Token = token,
            Milliseconds = visibilityMilliseconds,
        };

    /// <summary>Makes a dead message ready again and resets its attempts.</summary>
    internal static QueueOperation Revive(QueueId queue, ulong offset) =>
        new()
        {
            Kind = OperationKind.Revive,
            Queue = queue,
            Token = new LeaseToken(offset, 0),
        };

    /// <summary>Removes a dead message.</summary>
    internal static QueueOperation Drop(QueueId queue, ulong offset) =>
        new()
        {
            Kind = OperationKind.Drop,
            Queue = queue,
            Token = new LeaseToken(offset, 0),
        };

    /// <summary>Requires that a key of the key-value store has not changed. Conditions apply to the state before the transaction.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision of its last change; 0 if it must not exist.</param>
    public static QueueOperation Expect(ReadOnlyMemory<byte> key, ulong revision) =>
        new()
        {
            Kind = OperationKind.Expect,
            Key = key,
            Revision = revision,
        };

    /// <summary>Requires that the queue's next offset, before the transaction, is the given one. From cluster level 2 on.</summary>
    internal static QueueOperation ExpectOffset(QueueId queue, ulong offset) =>
        new()
        {
            Kind = OperationKind.ExpectOffset,
            Queue = queue,
            Token = new LeaseToken(offset, 0),
        };

    /// <summary>Sets the value of a key. If a transaction changes a key several times, the last change remains.</summary>
    /// <param name="key">1 to <see cref="QueueLimits.KeyNameBytesMax"/> bytes.</param>
    /// <param name="value">At most <see cref="QueueLimits.ValueBytesMax"/> bytes.</param>
    /// <param name="timeToLiveMilliseconds">The time after which the key is deleted; 0 for never.</param>
    public static QueueOperation Put(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, ulong timeToLiveMilliseconds = 0) =>
        new()
        {
            Kind = OperationKind.Put,
            Key = key,
            Payload = value,
            TimeToLiveMilliseconds = timeToLiveMilliseconds,
        };

    /// <summary>Removes a key, if it exists.</summary>
    public static QueueOperation Delete(ReadOnlyMemory<byte> key) => new() { Kind = OperationKind.Delete, Key = key };

    /// <summary>Sets the rate limit of a lane, if it exists. It applies to the leases that end after this operation.</summary>
    internal static QueueOperation Pace(QueueId queue, LaneRateLimit pace) =>
        new()
        {
            Kind = OperationKind.Pace,
            Queue = queue,
            NewPace = pace,
        };

    /// <summary>Makes the message that the preceding operation has enqueued a dead letter. The cluster sets its time.</summary>
    internal static QueueOperation MarkDead(QueueId queue, DeadLetter letter) =>
        new()
        {
            Kind = OperationKind.MarkDead,
            Queue = queue,
            Key = System.Text.Encoding.UTF8.GetBytes(letter.Queue),
            Token = new(letter.Offset, letter.Attempts),
            Error = letter.Error,
            Stack = System.Text.Encoding.UTF8.GetBytes(letter.StackTrace),
        };
}
