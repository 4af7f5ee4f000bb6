using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Quotas;

/// <summary>
/// Wraps the router for a session with a storage quota, and refuses messages and keys that would exceed the quota. Safe for concurrent use.
/// </summary>
internal sealed class QuotaGuard(IGroupRouter queues, TenantUsage usage, long quota) : IGroupRouter
{
    /// <summary>
    /// The minimum reserve in bytes. The keys that track readers and consumers may exceed the quota by a reserve, normally as large as the
    /// quota itself, because messages can only be removed if those keys can be updated.
    /// </summary>
    private const long ReserveBytesMin = 1L << 20;

    /// <summary>The maximum number of bytes by which the keys of readers and consumers may exceed the quota.</summary>
    private const long ReserveBytesMax = 1L << 30;

    /// <summary>
    /// Completes when the last command has been sent or refused. Later commands wait for it, so that they cannot overtake a command that is
    /// waiting for a usage measurement.
    /// </summary>
    private Task _last = Task.CompletedTask;

    public TimeProvider Time => queues.Time;

    /// <summary>
    /// The cluster level (version of the replicated behaviour) of a group. This is passed on, but <c>LeaderOf</c> is not: clients get no
    /// leader hint, because a client that sent its commands directly to the leader would bypass this node's count of its bytes.
    /// </summary>
    public int LevelOf(GroupId group) => queues.LevelOf(group);

    public bool HasAlarm(GroupId group) => queues.HasAlarm(group);

    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken) =>
        RequestAsync(request, default, cancellationToken).AsTask();

    public async ValueTask<Outcome> RequestAsync(GroupRequest request, Recipient recipient, CancellationToken cancellationToken)
    {
        // The bookkeeping must not run on the Raft loop.
        recipient = recipient with { Resumption = Resumption.Alone };
        var (opensSession, bytes, hasReserve) = request.Kind == RequestKind.Command ? Read(request.Bytes) : default;
        if (opensSession)
        {
            // Measure the usage when the session opens. Its first messages then need not wait for a measurement, and so stay in order.
            await usage.MeasureAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (bytes == 0)
        {
            return await queues.RequestAsync(request, recipient, cancellationToken).ConfigureAwait(false);
        }

        var arrived = usage.Now;
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var charged = 0L;
        try
        {
            await Interlocked.Exchange(ref _last, turn.Task).ConfigureAwait(false);
            await usage
                .BeginAsync(bytes, quota, hasReserve ? Math.Clamp(quota, ReserveBytesMin, ReserveBytesMax) : 0, arrived)
                .ConfigureAwait(false);
            charged = bytes;
            var sending = queues.RequestAsync(request, recipient, cancellationToken);
            turn.SetResult();
            return await sending.ConfigureAwait(false);
        }
        catch (WetwareException failure) when (charged == 0 && failure.Reason == FailureReason.Unavailable)
        {
            return Outcome.Dropped(failure.Message);
        }
        finally
        {
            turn.TrySetResult();
            usage.End(request.Group, charged);
        }
    }

    private static (bool OpensSession, long Bytes, bool HasReserve) Read(ReadOnlyMemory<byte> command)
    {
        using var message = new MessageReader();
        message.Open(command);
        var outer = message.GetRoot<Wire.Command.Reader>();
        var wire = IdempotencyCodec.Inner(outer);
        var bytes = RecordBytes(outer);
        var hasReserve = true;
        foreach (var operation in BatchCodec.OperationsOf(wire))
        {
            if (operation.Which == Wire.Operation.Which.Enqueue)
            {
                bytes += TenantMeter.MessageBytes + operation.Enqueue.Payload.Span.Length + operation.Enqueue.Headers.Span.Length;
                bytes += operation.Enqueue.HasKey ? QueueLimits.DedupeKeyBytes : 0;
                hasReserve = false;
            }
            else if (operation.Which == Wire.Operation.Which.Run)
            {
                bytes += ((long)operation.Run.Count * TenantMeter.MessageBytes) + operation.Run.Bytes.Length;
                hasReserve = false;
            }
            else if (operation.Which == Wire.Operation.Which.Put)
            {
                var put = operation.Put;
                bytes += QueueLimits.KeyOverheadBytes + put.Key.Span.Length + put.Value.Span.Length;
                hasReserve &= IsOfConsumer(put.Key.Span) && put.Value.Span.Length <= QueueLimits.SmallValueBytesMax;
            }
        }

        return (wire.Which == Wire.Command.Which.OpenSession, bytes, hasReserve);
    }

    /// <summary>
    /// The approximate size of the record of a command's idempotency key. The record of a transaction with only acks counts as 0: each
    /// message is acked only once, so the number of such records is bounded.
    /// </summary>
    private static long RecordBytes(Wire.Command.Reader wire)
    {
        const int FixedBytes = 128;
        const int OutcomeBytes = 16;
        if (wire.Which == Wire.Command.Which.Batch)
        {
            // Acks are counted here. If that exceeds the quota, the client sends each command alone.
            var bytes = 0L;
            foreach (var transaction in wire.Batch.Transactions)
            {
                bytes += transaction.HasKey ? QueueLimits.KeyOverheadBytes + FixedBytes + (transaction.Count * OutcomeBytes) : 0;
                bytes += transaction.Note.Length;
            }

            return bytes;
        }

        if (wire.Which != Wire.Command.Which.Idempotent || wire.Idempotent.Lifetime == 0)
        {
            return 0;
        }

        var inner = wire.Idempotent.Command;
        var note = wire.Idempotent.Note.Span.Length;
        var operations = inner.Which == Wire.Command.Which.Transact ? inner.Transact : default;
        var isAck = note == 0 && operations.Count > 0;
        foreach (var operation in operations)
        {
            isAck &= operation.Which is Wire.Operation.Which.Ack or Wire.Operation.Which.AckRange;
        }

        return isAck ? 0 : QueueLimits.KeyOverheadBytes + FixedBytes + note + ((long)operations.Count * OutcomeBytes);
    }

    /// <summary>Whether a key may use the reserve. That includes idempotency records, which a consumer's HTTP request writes.</summary>
    private static bool IsOfConsumer(ReadOnlySpan<byte> key) =>
        key.StartsWith("readers/"u8) || key.StartsWith("consumers/"u8) || key.StartsWith(QueueLimits.IdempotencyKeys);
}
