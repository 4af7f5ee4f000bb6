using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Takes the commands for the queues and keys of one placement group (a shard), measures them, and puts each into its line of batches.
/// Safe for concurrent use.
/// </summary>
internal sealed class QueueSender : IQueueCommands
{
    private readonly TransactionBatcher _writes;

    // The keys of locks and of the consumers of partitions, which would expire while their renewals wait behind a backlog of writes.
    private readonly TransactionBatcher _renewals;

    /// <param name="target">Delivers the commands to the leader.</param>
    /// <param name="group">The placement group.</param>
    /// <param name="allInFlight">Counts the batches in flight of all the client's senders; null if this is the only sender.</param>
    /// <param name="large">Limits the large commands of all the client's senders; null if this is the only sender.</param>
    public QueueSender(ICommandTarget target, GroupId group, StrongBox<int>? allInFlight = null, FairSemaphore<object>? large = null)
    {
        Proposer = new(target, group);
        _writes = new(Proposer, allInFlight ?? new(), large ?? TransactionBatcher.NewLargeLimit());
        _renewals = new(Proposer, new());
        Acks = new(Proposer, new());
    }

    public QueueProposer Proposer { get; }

    /// <summary>
    /// Batches the commands that add no data, such as acks, leases and deletes. They do not wait behind writes, and a node that is full
    /// still accepts their entries.
    /// </summary>
    public TransactionBatcher Acks { get; }

    /// <summary>The line whose callers are being resumed; null for none. It is only a hint.</summary>
    public TransactionBatcher? Resuming =>
        _writes.IsResuming ? _writes
        : Acks.IsResuming ? Acks
        : null;

    public LocalConsumers Consumers { get; } = new();

    public QueueTelemetry Telemetry { get; } = new();

    /// <inheritdoc cref="CommandSender{TStatus}.OutageMax"/>
    public TimeSpan OutageMax
    {
        init => Proposer.OutageMax = value;
    }

    /// <inheritdoc cref="CommandSender{TStatus}.Level"/>
    public int Level => Proposer.Level;

    /// <inheritdoc cref="CommandSender{TStatus}.HasSession"/>
    public bool HasSession => Proposer.HasSession;

    /// <inheritdoc cref="CommandSender{TStatus}.HasAlarm"/>
    public bool HasAlarm => Proposer.HasAlarm;

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        // A lookup of an idempotency key changes nothing. It needs no command session (by which the cluster recognizes retries), and
        // opening one would cost a commit.
        var isRecall = command is { Kind: CommandKind.Tick, Idempotency: not null };
        var pending = isRecall ? PooledCommand.WithoutSession(command) : PooledCommand.Of(command);
        await ExecuteAsync(pending, cancellationToken).ConfigureAwait(false);
        var reply = pending.CopyReply();
        pending.Return();
        if (command.Kind == CommandKind.CreateQueue && reply.Status == QueueStatus.Ok)
        {
            Telemetry.LearnName(reply.Queue, command.Name);
        }

        return reply;
    }

    /// <summary>Executes a command, and stores the reply in the command. It allocates nothing unless an attempt fails.</summary>
    public ValueTask<QueueStatus> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken) =>
        QueueTelemetry.NameIfWatched(command) is { } name
            ? MeasureAsync(name, command, cancellationToken)
            : SubmitAsync(command, cancellationToken);

    private static bool IsRenewed(in QueueOperation operation) =>
        operation is { Kind: OperationKind.Put or OperationKind.Delete, Key: { } key }
        && (key.Span.StartsWith("locks/"u8) || key.Span.StartsWith("consumers/"u8));

    /// <summary>The queue of a command's first message; null if it publishes none.</summary>
    private static QueueId? PublishesTo(PooledCommand command)
    {
        foreach (ref readonly var operation in command.Operations)
        {
            if (operation.Kind == OperationKind.Enqueue)
            {
                return operation.Queue;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether a command that cannot share a batch must still wait for the earlier writes. A caller that does not await its publishes and
    /// puts expects them to take effect in its order, whatever their sizes.
    /// </summary>
    private static bool KeepsOrder(PooledCommand command)
    {
        if (command.Given is { } given)
        {
            return given.Operations.Any(static operation => operation.Kind == OperationKind.Enqueue);
        }

        foreach (ref readonly var operation in command.Operations)
        {
            if (
                operation.Kind == OperationKind.Enqueue
                || (operation.Kind == OperationKind.Put && !TransactionBatcher.IsBookkeeping(command))
            )
            {
                return true;
            }
        }

        return false;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<QueueStatus> MeasureAsync(QueueOperationName name, PooledCommand command, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        using var span = Telemetry.Begin(name);
        try
        {
            var status = await SubmitAsync(command, cancellationToken).ConfigureAwait(false);
            Telemetry.End(name, span, started, command, status);
            return status;
        }
        catch (Exception failure)
        {
            Telemetry.Fail(name, span, started, failure);
            throw;
        }
    }

    private ValueTask<QueueStatus> SubmitAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        if (TraceHeaders.Current is { } trace)
        {
            command.AddTrace(trace);
        }

        command.IsConsuming = HandlerAllowance.Current?.TrySpend(command.Bytes) == true;
        if (command.IsConsuming || cancellationToken.IsCancellationRequested || ChooseBatcher(command) is not { } batcher)
        {
            return Proposer.SendAsync(command, cancellationToken);
        }

        var riders = PublishesTo(command) is { } queue ? Consumers.Of(queue) : [];
        if (riders.IsEmpty || batcher != _writes || command.IsAlone || _writes.IsBackedUp || HasAlarm)
        {
            return batcher.JoinAsync(command, cancellationToken);
        }

        return JoinWithRidersAsync(command, riders, cancellationToken);
    }

    /// <summary>Sends a publish in one batch with the deferred acks of the queue's consumers, and with the lease of one that is free.</summary>
    private ValueTask<QueueStatus> JoinWithRidersAsync(
        PooledCommand publish,
        ReadOnlySpan<ILocalConsumer> consumers,
        CancellationToken cancellationToken
    )
    {
        _writes.Cork();
        try
        {
            foreach (var consumer in consumers)
            {
                consumer.OnPublishing(canLease: _writes.HasRoomForLease);
            }

            return _writes.JoinAsync(publish, cancellationToken);
        }
        finally
        {
            _writes.Uncork();
        }
    }

    /// <summary>Returns the batcher that a command must join; null if it is sent at once.</summary>
    private TransactionBatcher? ChooseBatcher(PooledCommand command)
    {
        var acks = command.Rides && _writes.IsCorked ? _writes : Acks;
        if (command.Given is { IsOfConsumer: true })
        {
            return acks.TryReserve(command) ? acks : null;
        }

        command.IsAlone = !TransactionBatcher.CanJoin(command);
        if (command.IsAlone)
        {
            // A command beyond the limit fails when it is encoded, and is not copied first.
            return command.Bytes <= QueueLimits.CommandBytesMax && KeepsOrder(command) ? _writes : null;
        }

        foreach (ref readonly var operation in command.Operations)
        {
            if (IsRenewed(operation))
            {
                return _renewals;
            }

            if (operation.Kind is OperationKind.Enqueue or OperationKind.Put)
            {
                return _writes;
            }
        }

        return acks;
    }
}
