using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Joins small transactions of concurrent callers, so that the cluster replicates one command instead of many. While few are in progress,
/// each is sent at once. Otherwise, a transaction waits until one of those has ended, and is sent together with all that wait. If the
/// joined transaction fails, it had no effect, and each is sent alone. Safe for concurrent use.
/// </summary>
/// <param name="send">Carries out a command.</param>
internal sealed class CommandJoiner(Func<QueueCommand, CancellationToken, ValueTask<QueueReply>> send)
{
    /// <summary>
    /// Commands in progress from which on others wait. A single one would leave the leader idle while its answer is under way.
    /// </summary>
    private const int InProgressMax = 2;

    /// <summary>Operations of a joined transaction: the machine carries them out in a fraction of a millisecond.</summary>
    private const int OperationsMax = 512;

    /// <summary>Bytes of payloads in a joined transaction, unless a single one is larger.</summary>
    private const int PayloadBytesMax = 256 << 10;

    // Commands are also sent under this lock, so that they leave in the order of their callers. The lock does not last until the answer.
    private readonly Lock _gate = new();
    private readonly Queue<Waiter> _waiting = new();
    private int _inProgress;

    /// <summary>
    /// The commands in progress for all placement groups of the client. They share the limit, so that more groups do not make commands
    /// smaller. Each group can always have one, so none waits for another.
    /// </summary>
    public StrongBox<int> AllInProgress { get; init; } = new();

    /// <summary>Puts need a joiner of their own: a split leaves a queue behind if it was in a transaction with a key.</summary>
    public static bool IsPut(QueueCommand command) => command.Operations is [{ Kind: OperationKind.Put }];

    /// <summary>Carries out a command, alone or together with others.</summary>
    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        // A trace shows the way of a single message.
        if (!CanJoin(command) || Activity.Current is { Recorded: true })
        {
            return send(command, cancellationToken);
        }

        Waiter waiter;
        lock (_gate)
        {
            if (_inProgress == 0 || (_waiting.Count == 0 && AllInProgress.Value < InProgressMax))
            {
                Count(1);
                return SendAloneAsync(command, cancellationToken);
            }

            // A caller that is cancelled can change its payloads while they are being sent.
            waiter = new Waiter(cancellationToken.CanBeCanceled ? Copy(command) : command, cancellationToken);
            _waiting.Enqueue(waiter);
        }

        return new ValueTask<QueueReply>(waiter.Reply.Task.WaitAsync(cancellationToken));
    }

    private static bool CanJoin(QueueCommand command) =>
        command.Kind == CommandKind.Transact
        && command.Operations.Count is > 0 and < OperationsMax
        && !command.IsAcross
        && (
            IsPut(command)
            || command.Operations.All(static operation =>
                operation.Kind
                    is OperationKind.Enqueue
                        or OperationKind.Ack
                        or OperationKind.Nack
                        or OperationKind.Extend
                        or OperationKind.Pace
            )
        )
        && BytesOf(command) < PayloadBytesMax;

    /// <summary>Two values of one key need two revisions.</summary>
    private static bool Suits(List<Waiter> batch, QueueCommand command) =>
        !(IsPut(command) && batch.Exists(other => other.Key.Span.SequenceEqual(command.Operations[0].Key!.Value.Span)));

    // The sum can exceed an int, because the limits are checked later.
    private static long BytesOf(QueueCommand command) =>
        command.Operations.Sum(static operation => (long)operation.Payload.Length + (operation.Key?.Length ?? 0));

    private static QueueCommand Copy(QueueCommand command) =>
        QueueCommand.Transact([.. command.Operations.Select(static one => one.Copy())]);

    private void Count(int more)
    {
        _inProgress += more;
        Interlocked.Add(ref AllInProgress.Value, more);
    }

    private async ValueTask<QueueReply> SendAloneAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return await send(command, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            SendNext();
        }
    }

    /// <summary>Called when a command has ended. Its place in progress goes to those that wait.</summary>
    private void SendNext()
    {
        var batch = new List<Waiter>();
        lock (_gate)
        {
            Invariant.Check(_inProgress is > 0 and <= InProgressMax);
            var (operations, bytes) = (0, 0L);
            var keepsPlace = _inProgress == 1 || AllInProgress.Value <= InProgressMax;
            while (keepsPlace && _waiting.TryPeek(out var next))
            {
                operations += next.Command.Operations.Count;
                bytes += BytesOf(next.Command);
                if (batch.Count > 0 && (operations > OperationsMax || bytes > PayloadBytesMax || !Suits(batch, next.Command)))
                {
                    break;
                }

                _waiting.Dequeue();
                if (next.Cancellation.IsCancellationRequested)
                {
                    next.Reply.TrySetCanceled(next.Cancellation);
                    continue;
                }

                batch.Add(next);
            }

            if (batch.Count == 0)
            {
                Count(-1);
                return;
            }

            // The joined command does not belong to the trace of the caller whose command has just ended.
            var current = Activity.Current;
            Activity.Current = null;
            _ = SendTogetherAsync(batch);
            Activity.Current = current;
        }
    }

    private async Task SendTogetherAsync(List<Waiter> batch)
    {
        try
        {
            var joined = QueueCommand.Transact([.. batch.SelectMany(static waiter => waiter.Command.Operations)]);
            var reply = await TrySendAsync(joined).ConfigureAwait(false);
            if (reply is { Status: QueueStatus.Ok })
            {
                Distribute(reply, batch);
            }
            else
            {
                await Task.WhenAll(batch.Select(SendSeparatelyAsync)).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            batch.ForEach(waiter => waiter.Reply.TrySetException(failure));
        }
        finally
        {
            SendNext();
        }
    }

    /// <summary>Returns null if the transaction was refused, perhaps because of a single caller's part.</summary>
    private async ValueTask<QueueReply?> TrySendAsync(QueueCommand joined)
    {
        try
        {
            return await send(joined, CancellationToken.None).ConfigureAwait(false);
        }
        catch (WetwareException refused)
            when (refused.Reason is FailureReason.Denied or FailureReason.TooLarge or FailureReason.Exhausted or FailureReason.Invalid)
        {
            return null;
        }
    }

    private async Task SendSeparatelyAsync(Waiter waiter)
    {
        try
        {
            waiter.Reply.TrySetResult(await send(waiter.Command, waiter.Cancellation).ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            waiter.Reply.TrySetException(failure);
        }
    }

    private static void Distribute(QueueReply reply, List<Waiter> batch)
    {
        var start = 0;
        foreach (var waiter in batch)
        {
            var outcomes = new OperationResult[waiter.Command.Operations.Count];
            for (var i = 0; i < outcomes.Length; i++)
            {
                outcomes[i] = reply.Outcomes[start++];
            }

            waiter.Reply.TrySetResult(reply with { Outcomes = outcomes });
        }

        Invariant.Check(start == reply.Outcomes.Count);
    }

    private sealed class Waiter(QueueCommand command, CancellationToken cancellation)
    {
        public QueueCommand Command { get; } = command;

        public ReadOnlyMemory<byte> Key { get; } = command.Operations[0].Key.GetValueOrDefault();

        public CancellationToken Cancellation => cancellation;

        public TaskCompletionSource<QueueReply> Reply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
