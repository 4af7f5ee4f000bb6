using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus;

/// <summary>
/// Runs all Raft groups of this node on one event loop, the Raft loop. Each turn (iteration) handles the events and ticks, and lets each
/// group do the work that its Raft core asks for. It never waits for a sync or the network. Other threads post events to it.
/// </summary>
internal sealed class RaftLoop : ILoopBody<RaftEvent>, IDisposable
{
    // The number of spin-wait iterations between two checks for new events, so that the checks do not slow down the threads that post them.
    private const int Spins = 20;

    private readonly EventLoop<RaftEvent> _loop;
    private readonly RaftGroups _groups = new();
    private readonly Completions _completions;
    private readonly ThreadPoolMonitor _pool = new();
    private readonly ServerId _process;
    private readonly TimeSpan _tick;
    private readonly ILogger _logger;
    private readonly ClockMonitor _clock;
    private readonly TickPace _pace;
    private readonly TurnWatchdog _watchdog;
    private readonly IRaftOutputs _outputs;

    public RaftLoop(ServerId process, TimeSpan tick, IRaftOutputs outputs, TimeProvider calendar, JobSupervisor jobs, ILogger logger)
    {
        _process = process;
        _tick = tick;
        _outputs = outputs;
        _logger = logger;
        _pace = new TickPace(tick);
        Jobs = jobs;
        _completions = new Completions(jobs.Guard);
        Readers = new ReaderPool(jobs.Guard);

        // The date is read before the loop's clock starts. A pause between the two then makes scheduled messages late, and never early.
        _clock = new ClockMonitor(calendar, logger);
        _loop = new EventLoop<RaftEvent>("raft", this, tick, jobs.Time, callerTurnsMax: Turns.Max);
        _watchdog = new TurnWatchdog(logger);
    }

    /// <summary>Watches the background jobs of the node.</summary>
    public JobSupervisor Jobs { get; }

    /// <summary>The threads that read uncached data from the disk for the groups.</summary>
    public ReaderPool Readers { get; }

    /// <summary>The clock of the node.</summary>
    public TimeProvider Time => Jobs.Time;

    /// <summary>Completes when the Raft loop has ended. Faults if an exception ended it.</summary>
    public Task Ended => _loop.Ended;

    /// <summary>The exception that ended the Raft loop; null if the loop is running or was stopped normally.</summary>
    public Exception? Failure => Ended.Exception?.InnerException;

    /// <inheritdoc cref="EventLoop{T}.IsStopping"/>
    public bool IsStopping => _loop.IsStopping;

    /// <summary>Milliseconds since the Raft loop was created, constant within a turn. Deadlines use this clock.</summary>
    public long Now => _loop.Now;

    /// <summary>
    /// The Unix time in milliseconds at which the Raft loop's clock was zero: the replicated time of group 1 if it is known, or else the
    /// system time.
    /// </summary>
    public ulong TimeAtZero => _groups.All is [{ TimeAtZero: { } zero }, ..] ? zero : _clock.Zero;

    /// <inheritdoc cref="ClockMonitor.Zero"/>
    public ulong SystemZero => _clock.Zero;

    /// <summary>Why commands cannot be written to the disk of this node now. Safe for concurrent use.</summary>
    public DiskFault DiskFault => _watchdog.IsBlocked ? DiskFault.Stalled : _outputs.LogWriter.Trouble;

    /// <summary>Whether a stall has another cause than a write to the disk. Safe for concurrent use.</summary>
    public bool IsBusy => _watchdog is { IsBlocked: true, DiskAnswers: true };

    /// <summary>The free bytes on the log's disk. Safe for concurrent use.</summary>
    public long FreeBytes => _outputs.LogWriter.FreeBytes;

    /// <summary>The log's disk. Only some of its members are safe for concurrent use.</summary>
    public IDiskState Disk => _outputs.LogWriter;

    /// <summary>The status of group 1, and of the others in which this node votes. Safe for concurrent use.</summary>
    public IEnumerable<GroupStatus> Status =>
        _groups.All.Select(static group => group.Status).Where(static (status, i) => i == 0 || status.Voters.Contains(status.Node));

    /// <summary>The Raft groups of this node. After <c>Start</c>, only code on the Raft loop may add or remove one.</summary>
    public RaftGroups Groups => _groups;

    /// <summary>The error message that callers get after the Raft loop has ended.</summary>
    public string WhyEnded => Failure is { } failure ? $"consensus has stopped on this node: {failure.Message}" : "the node is stopping";

    int ILoopBody<RaftEvent>.TickSpan => _pace.Span(Now, _groups.All.AsSpan());

    /// <summary>Adds a group. Must be called before <see cref="Start"/>.</summary>
    public void Add(RaftGroup group)
    {
        Invariant.Check(!_loop.IsStarted);
        _groups.Add(group);
    }

    public void Start() => _loop.Start();

    /// <summary>Describes a value of <see cref="DiskFault"/> for messages. Safe for concurrent use.</summary>
    public string Describe(DiskFault fault) => IsBusy ? "its Raft loop is blocked, although its disk answers" : DiskMonitor.Describe(fault);

    /// <summary>
    /// Checks regularly whether the Raft loop is blocked. If so, it fails the proposals and reads that the loop has not taken yet, because
    /// a blocked loop cannot enforce their deadlines.
    /// </summary>
    /// <param name="probeDisk">Writes to the disk, and returns whether that has succeeded.</param>
    /// <param name="stop">Canceled when the node stops.</param>
    public async Task RunWatchdogAsync(Func<bool> probeDisk, CancellationToken stop)
    {
        Task<bool>? probe = null;
        while (true)
        {
            await Jobs.Pulse.NextAsync(TurnWatchdog.Interval, stop).ConfigureAwait(false);
            _watchdog.DiskAnswers = probe is { IsCompleted: true } && await probe.ConfigureAwait(false);
            _watchdog.Check();
            if (_watchdog.IsSlow)
            {
                probe ??= Task.Run(probeDisk, stop);
            }
            else if (probe is { IsCompleted: true })
            {
                probe = null;
            }

            if (_watchdog.IsBlocked)
            {
                _loop.Withdraw(static one => one.Kind is RaftEventKind.Proposal or RaftEventKind.Read).ForEach(Refuse);
            }
        }

        void Refuse(RaftEvent waiting)
        {
            if (waiting.Subject is Proposal proposal)
            {
                _completions.Withdrawn();
                proposal.Abort(RefusedForStall(waiting.Group));
                return;
            }

            var reason = $"this node answers no reads: {Describe(DiskFault.Stalled)}";
            ((PendingRead)waiting.Subject!).Fail(new WetwareException(FailureReason.Unavailable, reason));
        }
    }

    public RaftGroup? Find(GroupId group) => _groups.Find(group);

    /// <summary>Posts an event to the Raft loop. If the loop is idle, the calling thread runs its next turns.</summary>
    /// <param name="happened">The event.</param>
    /// <param name="turnsMax">The maximum number of turns that the calling thread may run.</param>
    /// <returns>False if the Raft loop has ended.</returns>
    public bool Post(in RaftEvent happened, int turnsMax = Turns.Max) => _loop.Post(happened, turnsMax);

    /// <summary>Posts several events, which the Raft loop takes in one turn.</summary>
    /// <returns>False if the Raft loop has ended.</returns>
    public bool Post(ReadOnlySpan<RaftEvent> happened) => _loop.Post(happened);

    /// <summary>Replicates a command through this node, which must lead the group.</summary>
    /// <param name="group">The group.</param>
    /// <param name="command">The command. Must not change until the outcome is known.</param>
    /// <param name="timeout">The time after which the outcome is unknown.</param>
    /// <param name="recipient">Gets the reply.</param>
    public ValueTask<Outcome> ProposeAsync(GroupId group, ReadOnlyMemory<byte> command, TimeSpan timeout, Recipient recipient = default)
    {
        var outcome = Prepare(group, command, timeout, recipient, out var arrived);
        if (arrived is { } happened)
        {
            Propose([happened]);
        }

        return outcome;
    }

    /// <summary>Posts proposals from <see cref="Prepare"/>. They enter the log together, in their order.</summary>
    public void Propose(ReadOnlySpan<RaftEvent> prepared)
    {
        if (!Post(prepared))
        {
            foreach (ref readonly var happened in prepared)
            {
                ((Proposal)happened.Subject!).Abort(Outcome.Dropped("the node is stopping"));
            }
        }
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private static async ValueTask<Outcome> WatchAsync(GroupId group, int bytes, ValueTask<Outcome> outcome)
    {
        using var watch = ProposalTelemetry.Begin(group, bytes);
        return watch.End(await outcome.ConfigureAwait(false));
    }

    /// <summary>Creates a proposal without posting it. Returns the task of its outcome.</summary>
    /// <param name="group">The group.</param>
    /// <param name="command">The command.</param>
    /// <param name="timeout">The time after which the outcome is unknown.</param>
    /// <param name="recipient">Gets the reply.</param>
    /// <param name="arrived">The event for <see cref="Propose"/>; null if the command is refused or dropped at once.</param>
    public ValueTask<Outcome> Prepare(
        GroupId group,
        ReadOnlyMemory<byte> command,
        TimeSpan timeout,
        Recipient recipient,
        out RaftEvent? arrived
    )
    {
        ValueTask<Outcome> outcome;
        // The command is refused here and not on the Raft loop, which may itself be blocked by the disk that hangs.
        if (DiskFault == DiskFault.Stalled)
        {
            arrived = null;
            outcome = ValueTask.FromResult(RefusedForStall(group));
        }
        else if (WhyDropped(command.Length, out var number) is { } reason)
        {
            arrived = null;
            outcome = ValueTask.FromResult(Outcome.Dropped(reason));
        }
        else
        {
            var header = new EntryHeader(_process.Value, number);
            var proposal = Proposal.Rent(_completions, command, header, Now + (long)timeout.TotalMilliseconds, recipient);
            arrived = new RaftEvent(RaftEventKind.Proposal, group) { Subject = proposal };
            outcome = proposal.Task;
        }

        return ProposalTelemetry.IsWanted ? WatchAsync(group, command.Length, outcome) : outcome;
    }

    private Outcome RefusedForStall(GroupId group) =>
        Outcome.Refused($"member {_groups.Find(group)?.Status.Node} refuses commands: {Describe(DiskFault.Stalled)}");

    /// <summary>
    /// Returns why a command cannot be proposed now. Otherwise, returns null, counts the command as pending, and gives it a number.
    /// </summary>
    private string? WhyDropped(int bytes, out ulong number)
    {
        number = 0;
        return bytes > Limits.CommandBytesMax ? $"a command has at most {Limits.CommandBytesMax} bytes, not {bytes}"
            : IsStopping ? "the node is stopping"
            : !_completions.TryBegin(out number) ? "the node has too many proposals in progress"
            : null;
    }

    /// <summary>Waits until this replica can answer linearizably, and runs an action on the Raft loop at that moment.</summary>
    /// <returns>The read index: the replica has applied at least the entries up to it.</returns>
    /// <exception cref="WetwareException">No leader confirmed the read in time.</exception>
    public Task<LogIndex> ReadAsync(GroupId group, TimeSpan timeout, Action? onLoop)
    {
        var read = new LinearizableRead(deadline: 0) { OnLoop = onLoop };
        Read(group, read, timeout);
        return read.Done;
    }

    /// <summary>Starts a read, which fails unless a leader confirms it in time.</summary>
    public void Read(GroupId group, PendingRead read, TimeSpan timeout)
    {
        read.Deadline = Now + (long)timeout.TotalMilliseconds;
        if (!Post(new RaftEvent(RaftEventKind.Read, group) { Subject = read }))
        {
            read.Fail(new WetwareException(FailureReason.Unavailable, WhyEnded));
        }
    }

    /// <summary>Runs a function on the Raft loop, where it can use the objects that this loop owns.</summary>
    /// <exception cref="WetwareException">The Raft loop has ended.</exception>
    public async Task<T> CallAsync<T>(GroupId group, Func<T> call)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isTaken = Post(
            new RaftEvent(RaftEventKind.Call, group)
            {
                Subject = () =>
                {
                    try
                    {
                        done.SetResult(call());
                    }
                    catch (Exception failure) when (failure is IOException or LogException)
                    {
                        done.SetException(failure);
                    }
                },
            }
        );
        if (isTaken)
        {
            // The Raft loop may end without running the function, so its end is awaited too.
            await Task.WhenAny(done.Task, Ended).ConfigureAwait(false);
        }

        return done.Task.IsCompleted
            ? await done.Task.ConfigureAwait(false)
            : throw new WetwareException(FailureReason.Unavailable, WhyEnded);
    }

    /// <summary>
    /// Transfers the leadership of every group that this node leads to another voter, as far as possible within the timeout.
    /// </summary>
    public async Task TransferLeadershipAsync(TimeSpan patience)
    {
        using var limit = new CancellationTokenSource(patience, Time);
        var asked = _groups.All.Where(group =>
            group.Status is { IsLeader: true, Voters.Length: > 1 }
            && Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = (Action)group.TransferLeadership })
        );
        foreach (var group in asked.ToArray())
        {
            var changed = group.Changed;

            while (group.Status.IsLeader && !limit.IsCancellationRequested)
            {
                await changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                changed = group.Changed;
            }
        }
    }

    /// <summary>Ends the Raft loop. Proposals in progress end as unknown.</summary>
    public void Dispose() => _loop.Dispose();

    /// <summary>
    /// Waits a moment before a turn. Callers that have just received their outcomes are about to propose again, and a turn for a few
    /// proposals costs as much as a turn for a hundred. Only the Raft loop's own thread waits, because it has no other work.
    /// </summary>
    void ILoopBody<RaftEvent>.BeforeTurn(bool isOwnThread)
    {
        if (!isOwnThread)
        {
            return;
        }

        var start = Stopwatch.GetTimestamp();
        while (
            _loop.Waiting < Limits.TurnEventsEnough
            && _completions.Queued is >= Limits.TurnBatchesAwaited and var queued
            && Stopwatch.GetElapsedTime(start).TotalMicroseconds
                < Math.Min(Limits.TurnGatherMicrosecondsMax, queued * Limits.TurnGatherMicrosecondsPerBatch)
        )
        {
            Thread.SpinWait(Spins);
        }
    }

    void ILoopBody<RaftEvent>.Turn(List<RaftEvent> arrived, bool isTick)
    {
        long? started = Metrics.BusyTime.Enabled ? Stopwatch.GetTimestamp() : null;
        _watchdog.BeginTurn();
        _pace.Hear(arrived, Now);
        if (isTick)
        {
            // A failed background thread ends the Raft loop. It may be the thread of the log, and then whatever waits for a sync would wait
            // for ever, also during a start.
            if (Jobs.Faulted.Exception?.InnerException is { } fault)
            {
                throw fault;
            }

            Jobs.Pulse.Tick();
            _clock.Look(Now);
            _clock.Compare(TimeAtZero - (_groups.All is [{ Clocks: { } clocks, TimeAtZero: not null }, ..] ? clocks.State.Offset : 0));
            _groups.ReportStarvation(_pool.Tick() * _tick);
            for (var skipped = _pace.Span(Now, _groups.All.AsSpan()) - 1; skipped > 0; skipped--)
            {
                _ = _groups.Turn(_outputs.LogWriter, _outputs.PeerQueues, arrived, isTick, Now);
            }
        }

        if (_groups.Turn(_outputs.LogWriter, _outputs.PeerQueues, arrived, isTick, Now))
        {
            _ = Post(new RaftEvent(RaftEventKind.Continue, default));
        }

        _completions.Flush();
        _watchdog.EndTurn();
        if (started is { } since)
        {
            Metrics.BusyTime.Add(Stopwatch.GetElapsedTime(since).TotalSeconds);
        }
    }

    void ILoopBody<RaftEvent>.End(List<RaftEvent> rest, Exception? failure)
    {
        _watchdog.EndTurn();

        // These failures are not logged here, because the node logs them with more detail: a failed disk, an unsupported cluster level
        // (format version), or a restart.
        if (
            failure is not (null or LogFailedException or DiskFullException or IOException or UnsupportedLevelException or RestartException)
        )
        {
            Platform.Loops.Log.LoopFailed(_logger, "raft", failure);
        }

        var reason = failure is null ? "the node is stopping" : "the node has failed";
        _groups.Stop(reason);
        foreach (ref readonly var happened in CollectionsMarshal.AsSpan(rest))
        {
            (happened.Subject as Proposal)?.Complete(Outcome.Dropped(reason));
            (happened.Subject as PendingRead)?.Fail(new WetwareException(FailureReason.Unavailable, reason));
        }

        _completions.Flush();
    }
}
