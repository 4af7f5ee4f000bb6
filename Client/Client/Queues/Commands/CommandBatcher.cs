using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>
/// Joins the commands of concurrent callers, so that the cluster replicates one entry instead of many. While few batches are in flight,
/// each command is sent at once. Otherwise, it waits, and is sent together with the other waiting commands. Safe for concurrent use.
/// </summary>
/// <param name="allInFlight">
/// The number of batches in flight for all placement groups (shards) of the client. The groups share the limit <c>InFlightMax</c>, so that
/// more groups do not make batches smaller. Each group may always have one batch in flight, so no group waits for another.
/// </param>
/// <param name="gatheredMax">
/// The number of commands whose own work outweighs the packets and syncs of a batch. The cheaper a command is, the higher is this number.
/// </param>
internal abstract class CommandBatcher<TCommand, TStatus>(StrongBox<int> allInFlight, int gatheredMax)
    : Batcher<TCommand>(isOrdered: true),
        IWorkItem
    where TCommand : PendingCommand<TStatus>
{
    /// <summary>
    /// The maximum number of batches in flight. With only one, the leader would be idle while its answer travels to the client.
    /// </summary>
    public const int InFlightMax = 2;

    /// <summary>The bytes of waiting commands from which <see cref="HasGathered"/> holds.</summary>
    private const int GatheredBytesMax = 256 << 10;

    /// <summary>
    /// If a batch takes longer than this, the cluster counts as distant or slow, and the next batch starts without waiting for the answer.
    /// </summary>
    private static readonly TimeSpan s_nearMax = TimeSpan.FromMilliseconds(10);

    private readonly WorkQueue _continuations = new();
    private Predicate<TCommand>? _tryCancel;
    private Followed? _followed;

    // The number of batches whose callers are being resumed. Most of these callers send their next command at once, so a small batch waits
    // for them.
    private int _resuming;

    // The number of callers between Cork and Uncork.
    private int _corks;

    // The number of items of Follow that wait for a thread, and since when there are some.
    private int _following;
    private long _followedAt;

    // The thread that is starting a batch. It must not run the code of callers, because no other batch can start meanwhile.
    private int _starter;

    // When the latest batch started. Guarded by the lock of the base class.
    private long _startedAt;

    // Whether the latest batch has several callers.
    private volatile bool _isJoined;

    // Whether the latest batch was answered within s_nearMax.
    private volatile bool _isNear;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Whether commands wait for a batch, or are about to. Without the lock, this is only a hint.</summary>
    protected bool IsGathering => Waiting > 0 || IsCorked || IsFollowed;

    public bool IsCorked => Volatile.Read(ref _corks) > 0;

    /// <summary>Whether the callers of a batch are being resumed.</summary>
    public bool IsResuming => Volatile.Read(ref _resuming) > 0;

    /// <summary>Whether a new batch could overtake the one in flight. The new batch must then wait.</summary>
    protected virtual bool CouldOvertake => false;

    /// <summary>Handlers that block can wait for threads for many seconds. The renewals of their leases must not wait as long.</summary>
    private bool IsFollowed => Volatile.Read(ref _following) > 0 && Time.GetElapsedTime(Volatile.Read(ref _followedAt)) < s_nearMax;

    /// <summary>
    /// Whether to start a batch while another is in flight. If the cluster answers quickly, two small batches cost twice as much as one and
    /// end no sooner, so the commands wait.
    /// </summary>
    private bool IsWorthAnotherBatch => !(_isJoined && _isNear) || HasGathered || Time.GetElapsedTime(_startedAt) >= s_nearMax;

    /// <summary>Whether enough commands are waiting to justify the fixed cost of another batch.</summary>
    /// <remarks>
    /// Take 256 callers in a loop, and a <c>gatheredMax</c> of 128. If all shared one batch, the cluster would be idle while they resume,
    /// and they would be idle while it replicates. So the first 128 leave as soon as they are back, and from then on the two halves take
    /// turns. That costs two commits instead of one, so it is a loss if 128 commands take much less time than a commit.
    /// </remarks>
    protected bool HasGathered => Waiting >= gatheredMax || WaitingBytes >= GatheredBytesMax;

    /// <summary>
    /// Sends a command, alone or together with others. After a cancellation, a batch may still be using the command object.
    /// </summary>
    public virtual ValueTask<TStatus> JoinAsync(TCommand command, CancellationToken cancellationToken)
    {
        command.JoinBatch();
        (command.Cancellation, command.Trace) = (cancellationToken, Activity.Current);
        var sent = command.Task;
        Add(command);
        return sent.WaitAsync(cancellationToken);
    }

    /// <summary>Keeps a small batch from starting until <see cref="Uncork"/>, so that the commands in between share one. Do not wait meanwhile.</summary>
    public void Cork() => Interlocked.Increment(ref _corks);

    public void Uncork()
    {
        Invariant.Check(Interlocked.Decrement(ref _corks) >= 0);
        Reconsider();
    }

    /// <summary>
    /// Runs an item on the thread pool like the callers of a batch, so that a command which it sends at once shares the next batch with
    /// theirs. If it blocks, that batch starts without it.
    /// </summary>
    public void Follow(IWorkItem item)
    {
        if (Interlocked.Increment(ref _following) == 1)
        {
            Volatile.Write(ref _followedAt, Time.GetTimestamp());
        }

        _continuations.Add(item);
        _continuations.Add(_followed ??= new(this));
        _continuations.Schedule();
    }

    /// <summary>Runs after the callers of a batch have been resumed, and lets the next batch start.</summary>
    void IWorkItem.Run()
    {
        Invariant.Check(Interlocked.Decrement(ref _resuming) >= 0);
        Reconsider();
    }

    protected override bool AllowsBatch(int inFlight, bool hasCompleted)
    {
        var isAllowed =
            ((Volatile.Read(ref _resuming) + Volatile.Read(ref _corks) == 0 && !IsFollowed) || HasGathered)
            && (inFlight == 0 || (Volatile.Read(ref allInFlight.Value) < InFlightMax && IsWorthAnotherBatch && !CouldOvertake));
        _startedAt = isAllowed ? Time.GetTimestamp() : _startedAt;
        return isAllowed;
    }

    protected override ValueTask StartAsync(List<TCommand> batch)
    {
        _isJoined = batch.Count > 1;
        Interlocked.Increment(ref allInFlight.Value);
        Volatile.Write(ref _starter, Environment.CurrentManagedThreadId);
        RunAsync(batch).Forget();
        Volatile.Write(ref _starter, 0);
        return default;
    }

    /// <summary>Sends a batch of at least one command, and answers or fails each of them once. Must not throw.</summary>
    protected abstract ValueTask SendAsync(List<TCommand> batch);

    /// <summary>Hands a command back to its caller, with its result or failure.</summary>
    protected virtual void Leave(TCommand command) => command.LeaveBatch();

    /// <summary>Ends a command whose caller has given up before it was sent.</summary>
    private bool TryCancel(TCommand command)
    {
        if (!command.Cancellation.IsCancellationRequested)
        {
            return false;
        }

        command.Fail(new OperationCanceledException(command.Cancellation));
        Leave(command);
        command.ResumeOnPool();
        return true;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask RunAsync(List<TCommand> batch)
    {
        batch.RemoveAll(_tryCancel ??= TryCancel);
        if (batch.Count > 0)
        {
            using var span = BatchTrace.Enter(batch, static command => command.Trace, static command => command.Rides);
            var started = Time.GetTimestamp();
            await SendAsync(batch).ConfigureAwait(false);
            _isNear = Time.GetElapsedTime(started) < s_nearMax;
        }

        End(batch);
    }

    /// <summary>Resumes the callers of a batch, whose commands have their results.</summary>
    private void End(List<TCommand> batch)
    {
        var canRunCallers = Thread.CurrentThread.IsThreadPoolThread && Volatile.Read(ref _starter) != Environment.CurrentManagedThreadId;
        if (batch.Count <= 1)
        {
            var only = batch.Count == 1 ? batch[0] : null;
            if (only is not null)
            {
                Leave(only);
            }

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
            Leave(command);
            _continuations.Add(command);
        }

        _continuations.Add(this);
        Recycle(batch);
        Release();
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
        Invariant.Check(Interlocked.Decrement(ref allInFlight.Value) >= 0);
        Complete();
    }

    private sealed class Followed(CommandBatcher<TCommand, TStatus> batcher) : IWorkItem
    {
        public void Run()
        {
            Invariant.Check(Interlocked.Decrement(ref batcher._following) >= 0);
            batcher.Reconsider();
        }
    }
}
