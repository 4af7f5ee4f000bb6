using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Sends commands to the queues and keys of one placement group (a shard), so that each takes effect exactly once. Safe for concurrent use.
/// </summary>
internal sealed class QueueSender : CommandSender<QueueStatus>, IQueueCommands
{
    private readonly TransactionBatcher _writes;

    // The keys of locks and of the consumers of partitions, which would expire while their renewals wait behind a backlog of writes.
    private readonly TransactionBatcher _renewals;

    /// <param name="target">Delivers the commands to the leader.</param>
    /// <param name="group">The placement group.</param>
    /// <param name="allInFlight">Counts the batches in flight of all the client's senders; null if this is the only sender.</param>
    public QueueSender(ICommandTarget target, GroupId group, StrongBox<int>? allInFlight = null)
        : base(target, group, QueueLimits.SessionWindow)
    {
        _writes = new(this, allInFlight ?? new());
        _renewals = new(this, new());
        Acks = new(this, new());
    }

    /// <summary>
    /// Batches the commands that add no data, such as acks, leases and deletes. They do not wait behind writes, and a node that is full
    /// still accepts their entries.
    /// </summary>
    public TransactionBatcher Acks { get; }

    public QueueTelemetry Telemetry { get; } = new();

    protected override string Awaited => "a quorum to take the command";

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        // A lookup of an idempotency key changes nothing. It needs no command session (by which the cluster recognizes retries), and
        // opening one would cost a commit.
        var isRecall = command is { Kind: CommandKind.Tick, Idempotency: not null };
        var pending = isRecall ? PooledCommand.At(command, default) : PooledCommand.Of(command);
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
            ? Telemetry.WatchAsync(name, command, this, cancellationToken)
            : SubmitAsync(command, cancellationToken);

    /// <summary>Sends a command, in a batch if it can share one.</summary>
    public ValueTask<QueueStatus> SubmitAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        if (TraceHeaders.Current is { } trace)
        {
            command.AddTrace(trace);
        }

        command.IsConsuming = HandlerAllowance.Current?.TrySpend(command.Bytes) == true;
        return !command.IsConsuming && !cancellationToken.IsCancellationRequested && ChooseBatcher(command) is { } batcher
            ? batcher.JoinAsync(command, cancellationToken)
            : SendAsync(command, cancellationToken);
    }

    /// <summary>Sends a command outside any batch, and then returns the command object to its pool.</summary>
    public async Task<QueueReply> SendAloneAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        await SendAsync(command, cancellationToken).ConfigureAwait(false);
        var reply = command.CopyReply();
        command.Return();
        return reply;
    }

    protected override async Task<ulong> OpenSessionAsync(ulong secret) =>
        (await SendAloneAsync(PooledCommand.OpenSession(secret), CancellationToken.None).ConfigureAwait(false)).Session;

    protected override bool IsSessionUnknown(QueueStatus status) => status == QueueStatus.SessionUnknown;

    private static bool IsRenewed(in QueueOperation operation) =>
        operation is { Kind: OperationKind.Put or OperationKind.Delete, Key: { } key }
        && (key.Span.StartsWith("locks/"u8) || key.Span.StartsWith("consumers/"u8));

    /// <summary>Returns the batcher that a command must join; null if it goes alone.</summary>
    private TransactionBatcher? ChooseBatcher(PooledCommand command)
    {
        if (command.Given is { JoinsAcks: true })
        {
            return Level >= FeatureLevel.CommandBatches && Acks.TryReserve(command) ? Acks : null;
        }

        if (!TransactionBatcher.CanJoin(command, Level))
        {
            return null;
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

        return Acks;
    }
}
