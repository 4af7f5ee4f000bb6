using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Joins small transactions of concurrent callers, so that the cluster replicates one command instead of many. While few are in flight,
/// each is sent at once. Otherwise, a transaction is sent together with all that wait. If the joined transaction fails, it had no effect,
/// and each is sent alone. Safe for concurrent use.
/// </summary>
/// <param name="sender">Sends the commands.</param>
/// <param name="allInFlight">
/// The batches in flight for all placement groups of the client. They share the limit, so that more groups do not make batches smaller.
/// Each group can always have one, so none waits for another.
/// </param>
internal sealed class CommandBatcher(CommandSender sender, StrongBox<int> allInFlight)
    : Batcher<PooledCommand>(isOrdered: true),
        IThreadPoolWorkItem
{
    /// <summary>Batches in flight. A single one would leave the leader idle while its answer is under way.</summary>
    private const int InFlightMax = 2;

    /// <summary>Operations of a batch: the machine carries them out in a fraction of a millisecond.</summary>
    private const int OperationsMax = 512;

    /// <summary>Bytes of payloads in a batch. A larger transaction is sent alone.</summary>
    private const int PayloadBytesMax = 256 << 10;

    private readonly WorkQueue _continuations = new();

    // The number of operations of the batch that is being formed. Guarded by the lock of the base class.
    private int _operations;

    // Batches whose callers are being resumed. Most of these send their next command at once, so the next batch waits for them.
    private int _resuming;

    // The thread that is starting a batch. It must not run the code of callers, because no other batch can start meanwhile.
    private int _starter;

    /// <summary>Puts need a batcher of their own: a split leaves a queue behind if it was in a transaction with a key.</summary>
    public static bool IsPut(PooledCommand command) => command.Operations is [{ Kind: OperationKind.Put }];

    public static bool CanJoin(PooledCommand command) =>
        command.Operations.Count is > 0 and < OperationsMax
        && command.Bytes < PayloadBytesMax
        && (
            IsPut(command)
            || command.Operations.TrueForAll(static operation =>
                operation.Kind
                    is OperationKind.Enqueue
                        or OperationKind.Ack
                        or OperationKind.Nack
                        or OperationKind.Extend
                        or OperationKind.Pace
            )
        );

    /// <summary>Sends a command that <see cref="CanJoin"/>, alone or together with others.</summary>
    public ValueTask<QueueStatus> SendAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        if (cancellationToken.CanBeCanceled)
        {
            command.Stabilize();
        }

        (command.Cancellation, command.Trace) = (cancellationToken, Activity.Current);
        var sent = command.Task;
        Add(command);
        return sent.WaitAsync(cancellationToken);
    }

    /// <summary>Runs after the callers of a batch, and gives its place to the commands that wait.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Decrement(ref _resuming);
        Release();
    }

    protected override bool TryAdmit(int inFlight, bool hasCompleted) =>
        Volatile.Read(ref _resuming) == 0 && (inFlight == 0 || Volatile.Read(ref allInFlight.Value) < InFlightMax);

    protected override int SizeOf(PooledCommand request) => (int)request.Bytes;

    protected override bool Fits(List<PooledCommand> batch, PooledCommand next, long bytes)
    {
        _operations = (batch.Count == 1 ? batch[0].Operations.Count : _operations) + next.Operations.Count;
        return _operations <= OperationsMax && bytes <= PayloadBytesMax && !(IsPut(next) && HasKeyOf(batch, next));
    }

    protected override ValueTask StartAsync(List<PooledCommand> batch)
    {
        Interlocked.Increment(ref allInFlight.Value);
        Volatile.Write(ref _starter, Environment.CurrentManagedThreadId);
        RunAsync(batch).Forget();
        Volatile.Write(ref _starter, 0);
        return default;
    }

    /// <summary>Two values of one key need two revisions.</summary>
    private static bool HasKeyOf(List<PooledCommand> batch, PooledCommand put)
    {
        var key = KeyOf(put);
        foreach (var other in batch)
        {
            if (KeyOf(other).SequenceEqual(key))
            {
                return true;
            }
        }

        return false;

        static ReadOnlySpan<byte> KeyOf(PooledCommand put) => CollectionsMarshal.AsSpan(put.Operations)[0].Key.GetValueOrDefault().Span;
    }

    /// <summary>Ends a command whose caller has given up before it was sent.</summary>
    private static bool TryCancel(PooledCommand command)
    {
        if (!command.Cancellation.IsCancellationRequested)
        {
            return false;
        }

        command.SetException(new OperationCanceledException(command.Cancellation));
        command.ResumeOnPool();
        return true;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask RunAsync(List<PooledCommand> batch)
    {
        batch.RemoveAll(static command => TryCancel(command));
        // A joined command does not belong to the trace of the caller whose thread sends it.
        var trace = batch.Count == 1 && batch[0].Trace is { IsStopped: false } own ? own : null;
        if (Activity.Current != trace)
        {
            Activity.Current = trace;
        }

        if (batch.Count == 1)
        {
            await SendAloneAsync(batch[0]).ConfigureAwait(false);
        }
        else if (batch.Count > 1 && !await TrySendTogetherAsync(batch).ConfigureAwait(false))
        {
            await Task.WhenAll(batch.ConvertAll(command => SendAloneAsync(command).AsTask())).ConfigureAwait(false);
        }

        End(batch);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SendAloneAsync(PooledCommand command)
    {
        try
        {
            command.SetResult(await sender.SendAsync(command, command.Cancellation).ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            command.SetException(failure);
        }
    }

    /// <summary>Returns false if the transaction was refused, perhaps because of a single caller's part.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<bool> TrySendTogetherAsync(List<PooledCommand> batch)
    {
        var joined = PooledCommand.Transact(OperationsMax);
        foreach (var command in batch)
        {
            joined.Operations.AddRange(CollectionsMarshal.AsSpan(command.Operations));
        }

        try
        {
            var isOk = await sender.SendAsync(joined, CancellationToken.None).ConfigureAwait(false) == QueueStatus.Ok;
            for (int i = 0, first = 0; isOk && i < batch.Count; first += batch[i++].Operations.Count)
            {
                batch[i].ReadReply(joined, first);
                batch[i].SetResult(QueueStatus.Ok);
            }

            joined.Return();
            return isOk;
        }
        catch (WetwareException refused)
            when (refused.Reason is FailureReason.Denied or FailureReason.TooLarge or FailureReason.Exhausted or FailureReason.Invalid)
        {
            return false;
        }
        catch (Exception failure)
        {
            foreach (var command in batch)
            {
                command.SetException(failure);
            }

            return true;
        }
    }

    /// <summary>Resumes the callers of a batch, whose commands have their results.</summary>
    private void End(List<PooledCommand> batch)
    {
        var canRunCallers = Thread.CurrentThread.IsThreadPoolThread && Volatile.Read(ref _starter) != Environment.CurrentManagedThreadId;
        if (batch.Count <= 1)
        {
            var only = batch.Count == 1 ? batch[0] : null;
            Recycle(batch);
            Release();
            if (canRunCallers)
            {
                only?.Resume();
            }
            else
            {
                only?.ResumeOnPool();
            }

            return;
        }

        Interlocked.Increment(ref _resuming);
        foreach (var command in batch)
        {
            _continuations.Add(command);
        }

        _continuations.Add(this);
        Recycle(batch);
        if (canRunCallers)
        {
            _continuations.Run();
        }
        else
        {
            _continuations.Schedule();
        }
    }

    private void Release()
    {
        Interlocked.Decrement(ref allInFlight.Value);
        Complete();
    }
}
