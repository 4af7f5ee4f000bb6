using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Sends small commands of any kind as one log entry, in which each succeeds or fails alone. Safe for concurrent use.</summary>
/// <param name="proposer">Sends the commands.</param>
/// <param name="allInFlight">The number of batches in flight for all placement groups (shards) of the client.</param>
/// <param name="large">From <see cref="NewLargeLimit"/>, shared by all groups; null if this line has no large commands.</param>
internal sealed class TransactionBatcher(QueueProposer proposer, StrongBox<int> allInFlight, FairSemaphore<object>? large = null)
    : CommandBatcher<PooledCommand, QueueStatus>(allInFlight, GatheredMax)
{
    /// <summary>With this many waiting transactions, a batch starts without waiting for more.</summary>
    public const int GatheredMax = 128;

    /// <summary>The maximum number of operations in a batch. A replica applies that many in a fraction of a millisecond.</summary>
    public const int OperationsMax = 512;

    /// <summary>The maximum bytes of payloads in a batch. A larger transaction is sent alone.</summary>
    private const int PayloadBytesMax = 256 << 10;

    private readonly GroupOrder _groups = new();

    // The number of operations of the batch that is being formed. Guarded by the lock of the base class.
    private int _operations;

    // The lease that waits for a batch; null for none. A reply has room for the messages of only one.
    private PooledCommand? _lease;

    // The bytes of the commands that go alone and have started, and how many of them wait for their share of the client's limit.
    private long _aloneBytes;
    private int _held;

    protected override bool CouldOvertake => Volatile.Read(ref _held) > 0 || !proposer.KeepsOrder || _groups.HasFollowers;

    /// <summary>Whether the next batch has no lease yet. Without the lock, this is only a hint.</summary>
    public bool HasRoomForLease => Volatile.Read(ref _lease) is null;

    /// <summary>Whether so many commands wait that further ones would miss the next batch. Without the lock, this is only a hint.</summary>
    public bool IsBackedUp => HasGathered;

    /// <summary>
    /// Limits the bytes of a client's large commands in flight. A node holds each command until it is committed, and cuts a connection that
    /// makes it hold too much. One placement group takes less than the whole limit, so its outage does not stop the others.
    /// </summary>
    public static FairSemaphore<object> NewLargeLimit() => new(2L * QueueLimits.CommandBytesMax, holdersPerKey: int.MaxValue);

    /// <summary>Whether a transaction can share a batch.</summary>
    public static bool CanJoin(PooledCommand command) =>
        command.Operations.Length is > 0 and < OperationsMax && command.Bytes < PayloadBytesMax && !IsBookkeeping(command);

    /// <summary>Reserves the next batch's place for a lease, which must then join. Returns false if the lease should go alone.</summary>
    public bool TryReserve(PooledCommand lease) => IsGathering && Interlocked.CompareExchange(ref _lease, lease, null) is null;

    /// <summary>Sends a transaction that <see cref="CanJoin"/> or <see cref="PooledCommand.IsAlone"/>, or a lease after <see cref="TryReserve"/>.</summary>
    public override ValueTask<QueueStatus> JoinAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        if (cancellationToken.CanBeCanceled)
        {
            command.Stabilize();
        }

        _groups.Add(command);
        return base.JoinAsync(command, cancellationToken);
    }

    /// <summary>A command that goes alone gains nothing by waiting for the batches in flight, as long as it cannot overtake them.</summary>
    protected override bool AllowsBatch(int inFlight, bool hasCompleted) =>
        (Next.IsAlone && !CouldOvertake && Volatile.Read(ref _aloneBytes) < QueueLimits.CommandBytesMax)
        || base.AllowsBatch(inFlight, hasCompleted);

    protected override int SizeOf(PooledCommand request) => (int)Math.Min(request.Bytes, int.MaxValue);

    protected override bool Fits(List<PooledCommand> batch, PooledCommand next, long bytes)
    {
        _operations = (batch.Count == 1 ? batch[0].Operations.Length : _operations) + next.Operations.Length;
        return !batch[0].IsAlone && !next.IsAlone && _operations <= OperationsMax && bytes <= PayloadBytesMax;
    }

    protected override ValueTask StartAsync(List<PooledCommand> batch)
    {
        if (Volatile.Read(ref _lease) is { } lease && batch.Contains(lease))
        {
            Volatile.Write(ref _lease, null);
        }

        _groups.Start(batch);
        return base.StartAsync(batch);
    }

    protected override void Leave(PooledCommand command)
    {
        _groups.Remove(command);
        base.Leave(command);
    }

    protected override ValueTask SendAsync(List<PooledCommand> batch)
    {
        if (batch.Count == 1)
        {
            return batch[0].IsAlone && large is not null ? SendAloneAsync(batch[0], large) : proposer.AnswerAsync(batch[0]);
        }

        return SendTogetherAsync(batch);
    }

    /// <summary>
    /// Whether a transaction uses a reader's position or a key of the cluster itself. A node with a full disk accepts some of those, but
    /// only in an entry of their own.
    /// </summary>
    public static bool IsBookkeeping(PooledCommand command)
    {
        foreach (ref readonly var operation in command.Operations)
        {
            if (
                operation is { Kind: not OperationKind.Enqueue, Key: { } key }
                && (operation.Queue.Value != 0 || key.Span.StartsWith(QueueLimits.ReservedNames))
            )
            {
                return true;
            }
        }

        return false;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SendAloneAsync(PooledCommand command, FairSemaphore<object> limit)
    {
        var bytes = command.Given?.Operations.Sum(static operation => (long)operation.Payload.Length) ?? command.Bytes;
        Interlocked.Add(ref _aloneBytes, bytes);
        var isHeld = !limit.TryAcquire(this, bytes);
        if (isHeld)
        {
            // Each holder ends by its deadline, so this wait does too.
            Interlocked.Increment(ref _held);
            await limit.AcquireAsync(this, bytes, CancellationToken.None).ConfigureAwait(false);
        }

        var sending = proposer.AnswerAsync(command);
        if (isHeld)
        {
            Interlocked.Decrement(ref _held);
            Reconsider();
        }

        await sending.ConfigureAwait(false);
        limit.Release(this, bytes);
        Interlocked.Add(ref _aloneBytes, -bytes);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SendTogetherAsync(List<PooledCommand> batch)
    {
        QueueStatus status;
        try
        {
            var joined = BatchCommand.Of(batch);
            status = await proposer.SendAsync(joined, CancellationToken.None).ConfigureAwait(false);
            joined.Return();
        }
        catch (Exception failure)
        {
            await RecoverAsync(batch, failure).ConfigureAwait(false);
            return;
        }

        if (status == QueueStatus.Ok)
        {
            batch.ForEach(static command => command.Answer(command.Status));
            return;
        }

        // The entry was refused as a whole, and had no effect.
        await SendEachAsync(batch).ConfigureAwait(false);
    }

    /// <summary>
    /// Handles the failure of a whole batch. A node keeps an entry out of the log if one of its commands lacks a right, a queue or room.
    /// Then each command is sent alone, so that only that one fails.
    /// </summary>
    private Task RecoverAsync(List<PooledCommand> batch, Exception failure)
    {
        if (
            failure is WetwareException
            {
                Reason: FailureReason.Denied
                    or FailureReason.NotFound
                    or FailureReason.TooLarge
                    or FailureReason.Exhausted
                    or FailureReason.Invalid,
            }
        )
        {
            return SendEachAsync(batch);
        }

        // A full disk refuses the publish, but not the acks and the lease that it has taken along.
        var spared = failure is WetwareException { Reason: FailureReason.Storage } ? batch.FindAll(static command => command.Rides) : [];
        foreach (var command in batch.Except(spared))
        {
            command.Fail(failure);
        }

        return SendEachAsync(spared);
    }

    private Task SendEachAsync(List<PooledCommand> batch) =>
        Task.WhenAll(batch.ConvertAll(command => proposer.AnswerAsync(command).AsTask()));
}
