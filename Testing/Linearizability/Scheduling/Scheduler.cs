using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// Runs threads one at a time, in the order that a strategy chooses, and in virtual time. It does not depend on models or on how code is
/// rewritten: code calls <see cref="Point"/> where it may be preempted, and <see cref="Block"/> instead of waiting. Invariant: either one
/// controlled thread runs, or the caller of <see cref="Run"/>, so nothing here needs a lock.
/// </summary>
internal sealed class Scheduler : IDisposable
{
    /// <summary>
    /// The base of the thread ids that the scheduler assigns. Lower ids are reserved for threads whose ids the caller chooses.
    /// </summary>
    private const int FirstOwnId = 1_000;

    /// <summary>
    /// The number of steps that are charged for choosing the next thread. It approximates the real cost, so that a limit on steps also
    /// limits real time.
    /// </summary>
    private const int ChoiceSteps = 50;

    /// <summary>Loop iterations without a write after which the loop counts as spinning, and yields to other threads.</summary>
    private const int SpinRounds = 64;

    /// <summary>After so many explicit spins, even an atomic section lets other threads run.</summary>
    private const int AtomicSpinsMax = 100;

    /// <summary>The number of steps after which a loop yields to other threads, even if it is not spinning.</summary>
    private const int QuantumSteps = 2_000;

    /// <summary>
    /// If no thread has begun an activity, such as a call of the test, for this many steps, the threads are assumed to spin until a distant
    /// timer fires. The clock may then advance to that timer.
    /// </summary>
    private const int DistantTimerSteps = 500_000;

    /// <summary>
    /// How often a runnable thread may be passed over. After that, it runs next, whatever the strategy wants. Without fairness, each spin
    /// lock would be a livelock.
    /// </summary>
    private const int PassedOverMax = 64;

    /// <summary>The most steps for which a thread waits until the others are at rest. A thread that spins never is.</summary>
    private const int SettleStepsMax = 20_000;

    /// <summary>
    /// After this many steps without a new activity, a thread to which a spinning one has yielded is not preempted. The turns of spinning
    /// threads keep growing, so the owner of their lock would otherwise get too few steps to release it.
    /// </summary>
    private const int RescueSteps = 50_000;

    /// <summary>How many abort exceptions a thread may catch and ignore. After that, it is left blocked for ever.</summary>
    private const int AbortsMax = 100;

    /// <summary>
    /// The total virtual time per run that may pass while threads are ready to run, so that short timeouts race with those threads. A timer
    /// that is due within what remains of this time is "near"; any other is "distant".
    /// </summary>
    private static readonly TimeSpan s_slackMax = TimeSpan.FromMilliseconds(100);

    /// <summary>The most virtual time for which a thread waits until the others are at rest. A short periodic timer never is.</summary>
    private static readonly TimeSpan s_settleTimeMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The virtual time after which <see cref="StopTime"/> concludes that short timers follow each other for ever.</summary>
    private static readonly TimeSpan s_restTimeMax = TimeSpan.FromMinutes(1);

    private readonly List<Carrier> _carriers = [];
    private readonly BackgroundLoops _loops = new();
    private readonly Carrier _caller = new(-1);
    private readonly List<ControlledThread> _candidates = [];
    private readonly AsyncLocal<ControlledThread?> _origin;
    private readonly ControlledThread _clock;
    private readonly TimeSpan _watchdog;
    private IStrategy _strategy = new ReplayStrategy([]);
    private TimeSpan _slack;
    private long _activityBegan;

    /// <summary>The part of <see cref="Stall"/> that was charged for preemptions.</summary>
    private long _preemptionSteps;
    private long _sliceBegan;
    private long _patience;
    private int _idleRounds;
    private int _ownThreads;
    private int _stoppedAtWork;
    private int _aborts;
    private bool _keepsStacks;
    private bool _couldJump;
    private bool _isRescuing;
    private bool _isTimeStopped;

    /// <summary>Whether short timers have gone on for ever in some run. Later runs do not wait as long for their end.</summary>
    private bool _hasEndlessTimers;
    private VirtualTimer? _firing;
    private Halt _halt;
    private volatile bool _hasEscape;

    /// <param name="watchdog">The real time without a step after which a run is <see cref="Halt.Stuck"/>.</param>
    public Scheduler(TimeSpan watchdog)
    {
        _watchdog = watchdog;
        _origin = new(OnContextChanged);
        Running = _clock = new(this, -1, "clock", static () => { });
    }

    /// <summary>Whether virtual time stands still while any thread can run. A pause ends that, because timers are overdue after it.</summary>
    public bool HasExactTimers { get; set; }

    /// <summary>The longest jump of time to a distant timer while threads could run.</summary>
    public TimeSpan JumpMax { get; init; }

    /// <summary>Whether time may pass between calls, once the code has read the clock.</summary>
    public bool AllowsIdleTime { get; set; }

    public SkippedTime Skipped { get; private set; }

    /// <summary>Null if no timer has overtaken a tick in this run. At most one does.</summary>
    public Overtaking? Overtaking { get; private set; }

    public IRunObserver? Observer { get; init; }

    /// <summary>Is called when a controlled thread has started another one.</summary>
    public Action? Forked { get; init; }

    /// <summary>Is called when a thread stops, before another one runs.</summary>
    public Action<ControlledThread>? Stopping { get; init; }

    /// <summary>The race detector, which the probes of rewritten code find here.</summary>
    public object? Detector { get; init; }

    /// <summary>Null in a run that is not checked for missing barriers.</summary>
    public IMemoryObserver? Memory { get; set; }

    public SetUp SetUp { get; } = new();

    public VirtualHost Host { get; private set; } = new(default, 0);

    /// <summary>
    /// The threads that have not ended or still hold a lock. A thread goes to the end of the list when it is added, and when it gives way
    /// to another.
    /// </summary>
    public List<ControlledThread> Threads { get; } = [];

    public ControlledThread Running { get; private set; }

    /// <summary>The armed timers, the earliest first.</summary>
    public List<VirtualTimer> Timers { get; } = [];

    /// <summary>The places that have set the timers which have fired in this run, without timeouts.</summary>
    public HashSet<SiteId> FiredSites { get; } = [];

    public List<Switch> Switches { get; } = [];

    /// <summary>The first <see cref="Limits.TraceStepsMax"/> steps of the run.</summary>
    public List<Step> Trace { get; } = [];

    /// <summary>Per-run state that the hooks attach to objects, such as the timer of a cancellation source.</summary>
    public Dictionary<object, object> Attached { get; } = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>The steps of all runs.</summary>
    public long Steps { get; private set; }

    /// <summary>The first exception that no thread of the run has handled.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The name of the thread that has thrown <c>Failure</c>.</summary>
    public string? FailedThread { get; private set; }

    /// <summary>Whether work of a controlled thread has continued on an uncontrolled thread, as happens after real I/O.</summary>
    public bool HasEscape => _hasEscape;

    /// <summary>
    /// Whether the test's own work in this run is done. Other threads may still run to their end, but the clock no longer advances to a
    /// timer.
    /// </summary>
    public bool IsFinished { get; set; }

    /// <summary>
    /// Whether the run had several threads, or time could have jumped to a timer. Otherwise, only one schedule is possible.
    /// </summary>
    public bool WasConcurrent => _ownThreads > 0 || _couldJump || _carriers is [_, { Assigned: not null }, ..];

    /// <summary>
    /// Whether a thread has run while another was stopped in the middle of its work. Being stopped at an await does not count.
    /// </summary>
    public bool HasOverlap { get; private set; }

    /// <summary>Whether a thread is stopped in the middle of its work.</summary>
    public bool IsOtherAtWork => _stoppedAtWork > 0;

    public bool IsAborting { get; private set; }

    /// <summary>The number of steps since any thread last began an activity, such as a call of the test.</summary>
    private long Stall => Steps - _activityBegan;

    /// <summary>Whether the threads are assumed to spin until a distant timer fires.</summary>
    /// <remarks>
    /// Preemptions are the scheduler's own work, and do not count. Otherwise 9,000 of them would let a timeout of a minute expire in a call
    /// that makes progress. They do count shortly before a livelock would be reported, so that the timer comes first.
    /// </remarks>
    private bool SeemsToSpin => Stall > DistantTimerSteps && (Stall - _preemptionSteps > DistantTimerSteps || Stall > _patience / 4 * 3);

    /// <summary>Prepares a run. The previous one must have been aborted.</summary>
    public void Reset(IStrategy strategy, VirtualHost host)
    {
        _strategy = strategy;
        _slack = s_slackMax;
        _activityBegan = Steps;
        _preemptionSteps = 0;
        _ownThreads = 0;
        _stoppedAtWork = 0;
        HasOverlap = false;
        _couldJump = false;
        _isRescuing = false;
        _isTimeStopped = false;
        SetUp.End(Steps);
        Skipped = default;
        Overtaking = null;
        _loops.BeginRun();
        _clock.Steps = 0;
        _carriers.ForEach(static carrier => carrier.Assigned = null);
        Host = host;
        Failure = null;
        IsFinished = IsAborting = false;
        Threads.Clear();
        Timers.Clear();
        FiredSites.Clear();
        Switches.Clear();
        Trace.Clear();
        Attached.Clear();
    }

    /// <summary>Adds a thread with a real thread of its own.</summary>
    public ControlledThread Start(Action body, int? id = null, string? name = null)
    {
        var thread = new ControlledThread(this, id ?? (FirstOwnId + ++_ownThreads), name ?? $"thread {_ownThreads}", body);
        Assign(thread);
        Fork(thread);
        return thread;
    }

    /// <summary>Adds a thread whose real thread someone else starts. Returns what that real thread must run.</summary>
    public Action Adopt(ControlledThread thread)
    {
        thread.Carrier = new(-1) { Assigned = thread };
        Threads.Add(thread);
        return () =>
        {
            thread.Carrier.Park(Timeout.InfiniteTimeSpan);
            Execute(thread);
        };
    }

    /// <summary>Adds an item of the thread pool.</summary>
    public void Queue(Action body) => Fork(new(this, FirstOwnId + ++_ownThreads, $"task {_ownThreads}", body) { IsPooled = true });

    /// <summary>Lets the threads run. After the result <c>Halt.Stalled</c>, it may be called again with more patience.</summary>
    /// <param name="patience">
    /// The number of steps without a new activity, such as a call of the test, after which the run counts as stalled.
    /// </param>
    public Halt Run(long patience)
    {
        _patience = patience;
        Resume(Pick(_clock, Reason.Blocked));
        return AwaitHalt();
    }

    /// <summary>Ends the run. Each thread continues alone until it waits or spins, where it is unwound.</summary>
    /// <returns>False if a thread is stuck in code that the scheduler does not control.</returns>
    public bool Abort(bool keepsStacks)
    {
        IsAborting = true;
        _keepsStacks = keepsStacks;
        foreach (var thread in Threads.FindAll(static thread => thread is { HasStarted: true, HasEnded: false }))
        {
            if (_halt != Halt.Stuck)
            {
                _aborts = 0;
                Resume(thread);
                AwaitHalt();
            }
        }

        return _halt != Halt.Stuck;
    }

    public void Dispose()
    {
        IsAborting = true;
        foreach (var carrier in _carriers.Where(static carrier => carrier.Assigned is not { HasStarted: true, HasEnded: false }))
        {
            carrier.Assigned = null;
            carrier.Wake();
        }
    }

    public void Fail(Exception failure)
    {
        if (!IsAborting && Failure is null)
        {
            Failure = failure;
            FailedThread = ControlledThread.Current?.Name;
        }
    }

    /// <summary>Starts an activity, which shows that the run makes progress.</summary>
    public void Begin(ControlledThread thread, int activity)
    {
        Memory?.OnCall(thread);
        thread.Activity = activity;
        thread.Cause = null;
        thread.Steps = 0;
        thread.IsBetweenCalls = true;
        _activityBegan = _sliceBegan = Steps;
        _preemptionSteps = 0;
        _isRescuing = false;
        _idleRounds = 0;
    }

    /// <summary>A preemption point: the thread is about to do something that other threads can observe.</summary>
    public void Point(ControlledThread thread, SiteId site)
    {
        if (thread.AtomicDepth > 0 || IsAborting)
        {
            return;
        }

        Steps++;
        thread.Steps++;
        Collect(thread);
        thread.Site = site;
        _idleRounds = site.IsWrite ? 0 : _idleRounds;
        WatchSetUp(thread, isStatement: false);
        if (SetUp.IsQuiet)
        {
            thread.IsBetweenCalls = false;
            return;
        }

        var atWork = (site.Traits & SiteTraits.Awaits) == 0 ? 1 : 0;
        HasOverlap |= atWork > 0 && _stoppedAtWork > 0;
        if (Threads.Count + Timers.Count > 1 && !_isRescuing && _strategy.Preempts(thread) && !HoldsHiddenLock(thread))
        {
            _stoppedAtWork += atWork;
            HandOver(thread, Reason.Preempted);
            _stoppedAtWork -= atWork;
        }

        if (thread.IsBetweenCalls && AllowsIdleTime && Host.HasClockBeenRead && !IsAborting && !_isTimeStopped)
        {
            Idle(thread);
        }

        thread.IsBetweenCalls = false;
        Note(thread, StepKind.Access);
        if (!IsAborting)
        {
            Memory?.OnStep(thread, site);
        }

        if (SetUp.Resume())
        {
            Memory?.OnSynchronized(thread);
        }
    }

    /// <summary>Ends the quiet of the set-up if a race is possible. Quiet steps may have had any barrier, so they count as one.</summary>
    public void WatchSetUp(ControlledThread thread, bool isStatement)
    {
        if (SetUp.IsUnderWay && SetUp.Interrupt(Threads.Count + Timers.Count, isStatement))
        {
            Memory?.OnSynchronized(thread);
        }
    }

    /// <summary>
    /// Called at each loop iteration, or with <c>isCertain</c> at an explicit spin. Yields to other threads if the loop seems to spin. Time
    /// slices grow while the run makes no progress, so that a livelock is detected with few thread switches.
    /// </summary>
    public void Spin(ControlledThread thread, bool isCertain)
    {
        // A result is read in an atomic section, and a ConcurrentBag in it spins until a preempted thread has finished its Add.
        if (thread.AtomicDepth > 0 && !(isCertain && ++thread.AtomicSpins % AtomicSpinsMax == 0))
        {
            return;
        }

        var slice = ++Steps - _sliceBegan;
        if (slice >= (Stall - QuantumSteps) / 8 && (isCertain || ++_idleRounds >= SpinRounds || slice >= QuantumSteps))
        {
            ThrowIfAborting(thread);
            if (!HoldsHiddenLock(thread))
            {
                HandOver(thread, Reason.Yielded);
            }
        }
    }

    /// <summary>Chooses among all threads that can run, this one included.</summary>
    public void Reschedule(ControlledThread thread)
    {
        ThrowIfAborting(thread);
        HandOver(thread, Reason.Blocked);
    }

    /// <summary>Lets others run until the condition holds. Returns false after the timeout.</summary>
    public bool Block(ControlledThread thread, object? resource, Func<bool> until, TimeSpan? timeout = null)
    {
        if (until() || timeout == TimeSpan.Zero)
        {
            return until();
        }

        ThrowIfAborting(thread);
        thread.ThrowIfInterrupted();
        using var timer = new VirtualTimer(this, () => Expire(thread), resource is null ? TimerRole.Delay : TimerRole.Timeout);
        thread.Cause = null;
        timer.Change(timeout ?? Timeout.InfiniteTimeSpan, TimeSpan.Zero);
        thread.Until = until;
        thread.Resource = resource;
        if (resource is not null)
        {
            Note(thread, StepKind.Wait);
        }

        HandOver(thread, Reason.Blocked);
        ThrowIfAborting(thread);
        thread.Until = null;
        thread.Resource = null;
        if (resource is not null)
        {
            Memory?.OnSynchronized(thread);
        }

        if (until())
        {
            return true;
        }

        thread.ThrowIfInterrupted();
        return false;
    }

    /// <summary>Whether no other thread can run, and no timer is about to change that.</summary>
    public bool IsSettled(ControlledThread thread)
    {
        Collect(thread);
        return AreOthersAtRest(thread);
    }

    /// <summary>Lets the other threads run until they are at rest, or have had enough time for that.</summary>
    public void Settle(ControlledThread thread)
    {
        Collect(thread);
        var (stepsEnd, timeEnd) = (Steps + SettleStepsMax, Host.Elapsed + s_settleTimeMax);
        Block(thread, null, () => Steps > stepsEnd || Host.Elapsed > timeEnd || AreOthersAtRest(thread));
        Memory?.Flush();
    }

    /// <summary>
    /// Lets the other threads and their short timers run to their end, and stops time. Until <see cref="StartTime"/>, a timer then fires only
    /// if no thread can go on without it. Returns false if a thread is still at work.
    /// </summary>
    /// <param name="thread">The running thread.</param>
    /// <param name="stepsMax">The steps that each of the others may take.</param>
    public bool StopTime(ControlledThread thread, int stepsMax)
    {
        Collect(thread);
        var timeEnd = Host.Elapsed - Skipped.Total + (_hasEndlessTimers ? s_settleTimeMax : s_restTimeMax);
        AwaitOthers(thread, stepsMax, () => Host.Elapsed - Skipped.Total > timeEnd || AreOthersAtRest(thread));
        _hasEndlessTimers |= !AreOthersAtRest(thread);
        _isTimeStopped = true;
        var isAtRest = AwaitOthers(thread, stepsMax, () => AreOthersWaiting(thread));
        Memory?.Flush();
        return isAtRest;
    }

    public void StartTime() => _isTimeStopped = false;

    public void Note(ControlledThread thread, StepKind kind, long? number = null, object? reference = null)
    {
        if (Trace.Count < Limits.TraceStepsMax && !IsAborting && Failure is null)
        {
            Trace.Add(new(thread, thread.Origin, kind, thread.Site) { Number = number, Reference = reference });
        }
    }

    /// <summary>Records the value that the thread has read or written in its last step of the trace.</summary>
    public void Annotate(ControlledThread thread, long? number, object? reference)
    {
        if (thread.IsWatched && Trace.Count is > 0 and < Limits.TraceStepsMax && !IsAborting && Failure is null)
        {
            ref var step = ref CollectionsMarshal.AsSpan(Trace)[^1];
            step = step with { Number = number, Reference = reference, HasReference = number is null };
        }
    }

    /// <summary>Whether code that is not rewritten holds a real lock on this thread. If the thread stopped, the next would block for ever.</summary>
    private static bool HoldsHiddenLock(ControlledThread thread) =>
        DictionaryLocks.IsAnyHeld(thread.Dictionary) || WrapperLocks.IsHeldInside(thread);

    /// <summary>Waits in rounds that each count as progress, so that long work is neither a livelock nor a wait for a distant timer.</summary>
    private bool AwaitOthers(ControlledThread thread, int stepsMax, Func<bool> until)
    {
        var end = Steps + ((long)stepsMax * Math.Max(1, Threads.Count - 1));
        while (!until() && Steps < end && !IsAborting)
        {
            var roundEnd = Math.Min(end, Steps + (Math.Min(stepsMax, DistantTimerSteps) / 2));
            Block(thread, null, () => Steps > roundEnd || until());
            _activityBegan = Steps;
            _preemptionSteps = 0;
        }

        return until();
    }

    private bool AreOthersAtRest(ControlledThread thread) =>
        AreOthersWaiting(thread) && (Timers.Count == 0 || Timers[0].Due - Host.Elapsed > s_slackMax);

    private bool AreOthersWaiting(ControlledThread thread)
    {
        foreach (var other in Threads)
        {
            if (other != thread && !other.HasEnded && other.Until?.Invoke() != false)
            {
                return false;
            }
        }

        return true;
    }

    private void OnContextChanged(AsyncLocalValueChangedArgs<ControlledThread?> change)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Origin = change.CurrentValue;
        }
        else if (change.CurrentValue is not null)
        {
            _hasEscape = true;
        }
    }

    /// <summary>Adds a thread that the running thread or the firing timer has started.</summary>
    private void Fork(ControlledThread thread)
    {
        var parent = ControlledThread.Current;
        thread.Clock = _firing?.Clock ?? parent?.Clock ?? default;
        thread.Cause = _firing ?? parent?.Cause;
        thread.IsDue = _firing is not null;
        thread.IsBetweenCalls = _firing is null && parent is not null && Observer?.StartsCall(parent.Site) == true;
        if (parent is not null)
        {
            Forked?.Invoke();
        }

        Threads.Add(thread);
    }

    private void Expire(ControlledThread thread)
    {
        thread.Until = null;
        thread.Cause = _firing;
        thread.IsDue = true;
    }

    private void Assign(ControlledThread thread)
    {
        if (!_carriers.Exists(static carrier => carrier.Assigned is null))
        {
            _carriers.Add(new Carrier(_carriers.Count).Start(Execute));
        }

        thread.Carrier = _carriers.Find(static carrier => carrier.Assigned is null)!;
        thread.Carrier.Assigned = thread;
    }

    private void Execute(ControlledThread thread)
    {
        ControlledThread.Current = thread;
        VirtualHost.Current = Host;
        try
        {
            _origin.Value = thread.IsPooled ? null : thread;
            if (Observer is not null && thread.Carrier!.Host != Host)
            {
                thread.Carrier.Host = Host;
                Observer.OnFirstUseOfThread();
            }

            Memory?.OnSynchronized(thread);
            thread.Body();
        }
        catch (Exception failure)
        {
            Fail(failure);
        }

        Collect(thread);
        Memory?.OnSynchronized(thread);
        thread.HasEnded = true;
        thread.Carrier!.Assigned = thread.IsPooled && thread.Locks.Count == 0 ? null : thread;
        if (thread.Locks.Count == 0)
        {
            Threads.Remove(thread);
        }

        var next = IsAborting ? null : Pick(thread, Reason.Blocked);
        ControlledThread.Current = null;
        Resume(next);
    }

    private void Collect(ControlledThread thread)
    {
        while (thread.Carrier!.Pool?.Take() is { } item)
        {
            Queue(item);
        }
    }

    private void HandOver(ControlledThread thread, Reason reason)
    {
        Collect(thread);
        var next = Pick(thread, reason);
        if (next == thread)
        {
            // A preemption that finds no other thread is not recorded in the schedule, so a replay does not repeat it. It must not start a
            // new time slice, or the replay would differ.
            if (reason != Reason.Preempted)
            {
                BeginSlice();
            }

            return;
        }

        Stopping?.Invoke(thread);
        Threads.Remove(thread);
        Threads.Add(thread);
        Resume(next);
        thread.Carrier!.Park(Timeout.InfiniteTimeSpan);
        if (IsAborting && _keepsStacks)
        {
            thread.Stack = new(fNeedFileInfo: true);
        }
    }

    /// <summary>The thread that runs next; null to return control to the caller of <c>Run</c>.</summary>
    private ControlledThread? Pick(ControlledThread previous, Reason reason)
    {
        while (true)
        {
            Gather(previous, reason);
            previous.Steps += reason == Reason.Preempted ? 0 : 1;
            var jumps = MayJump(previous, reason) && _strategy.Jumps(previous, _candidates);
            if (reason == Reason.Preempted && _candidates.Count == 0 && !jumps)
            {
                return previous;
            }

            Steps += ChoiceSteps;
            _preemptionSteps += reason == Reason.Preempted ? ChoiceSteps : 0;
            _halt = _candidates.Count == 0 && reason == Reason.Blocked ? Halt.Idle : Halt.Stalled;
            if (_halt == Halt.Idle || Stall > _patience || Failure is not null)
            {
                return null;
            }

            var next =
                jumps ? Jump(previous, reason)
                : _candidates.Count == 0 ? previous
                : Choose(previous, reason);
            if (next != _clock)
            {
                next.IsDue = false;
                _isRescuing = reason == Reason.Yielded && Stall > RescueSteps;
                return next;
            }

            if (!jumps && reason == Reason.Blocked && _candidates.Count == 1)
            {
                Observer?.OnIdle();
            }

            AdvanceClock();
            reason = Reason.Blocked;
        }
    }

    private void Gather(ControlledThread previous, Reason reason)
    {
        _candidates.Clear();
        foreach (var thread in Threads)
        {
            if (!thread.HasEnded && (thread != previous || reason == Reason.Blocked) && thread.Until?.Invoke() != false)
            {
                _candidates.Add(thread);

                // A wait that has just ended was ended by the previous thread, so that thread's accesses happen before the waiter's.
                thread.Clock = thread.Until is not null && thread.PassedOver == 0 ? thread.Clock.Join(previous.Clock) : thread.Clock;
            }
        }

        var isIdle = (reason == Reason.Blocked && _candidates.Count == 0) || SeemsToSpin;
        if (!IsFinished && Timers.Count > 0 && (isIdle || (!_isTimeStopped && IsNear(Timers[0]))))
        {
            _candidates.Add(_clock);
        }
        else
        {
            _clock.PassedOver = 0;
        }
    }

    /// <summary>
    /// Whether a timer is close enough to fire while threads could run. If <c>Observer</c> is set, timers also fire in order: the next
    /// timer is not near until each thread that the previous one has started or woken has begun to run.
    /// </summary>
    private bool IsNear(VirtualTimer timer) =>
        timer.Due - Host.Elapsed <= (HasExactTimers && Host.Paused == TimeSpan.Zero ? TimeSpan.Zero : _slack)
        && (Observer is null || !_candidates.Exists(static thread => thread.IsDue));

    /// <summary>
    /// Whether time may jump to the next timer. It must not while work that another distant timer has started is still running. For
    /// example, a reply that is delayed by one second must finish before a five-second timeout that was already set. Callbacks of the same
    /// periodic timer may overlap, and a timer may overtake the last tick of <see cref="BackgroundLoops"/>.
    /// </summary>
    private bool MayJump(ControlledThread previous, Reason reason)
    {
        if (
            JumpMax == TimeSpan.Zero
            || IsFinished
            || _isTimeStopped
            || reason == Reason.Yielded
            || Timers is not [var next, ..]
            || next.Due - Host.Elapsed > JumpMax
            || _candidates.Contains(_clock)
            || (reason == Reason.Blocked && _candidates.Count == 0)
            || (IsHeldBack(previous, reason) && !MayOvertake(previous, reason))
        )
        {
            return false;
        }

        _couldJump = true;
        return true;
    }

    /// <summary>Whether the next timer must wait for the threads that can run.</summary>
    private bool IsHeldBack(ControlledThread previous, Reason reason)
    {
        return Timers[0].IsGuard || (reason == Reason.Preempted && Holds(previous)) || _candidates.Exists(Holds);

        bool Holds(ControlledThread thread) =>
            thread.IsDue
            || (
                thread.Cause is { } cause
                && cause != Timers[0]
                && cause.Length > s_slackMax
                && Timers[0].Due - Timers[0].Length < cause.FiredAt
            );
    }

    private bool MayOvertake(ControlledThread previous, Reason reason) =>
        reason == Reason.Preempted
        && (Overtaking ?? _strategy.LateTick) is null
        && _loops.IsInLastTick(previous, Timers[0])
        && _candidates.TrueForAll(thread => _loops.IsInLastTick(thread, Timers[0]));

    /// <summary>Lets time pass before a call. No timer becomes due by that: <see cref="Jump"/> has the rules for reaching one.</summary>
    private void Idle(ControlledThread thread)
    {
        var room = Math.Min(
            (JumpMax - Skipped.BetweenCalls).Ticks,
            Timers.Count == 0 ? long.MaxValue : (Timers[0].Due - Host.Elapsed).Ticks / 2
        );
        var wanted = _strategy.IdleTime(thread);
        var time = TimeSpan.FromTicks(Math.Min(wanted.Ticks, room));
        if (time <= s_slackMax && (time != wanted || (time != SkippedTime.Moment && time != SkippedTime.Crossing)))
        {
            return;
        }

        // A work item that has not started may be the rest of an asynchronous call.
        var stallsCall =
            Timers.Exists(static timer => timer.IsAwaited)
            || Threads.Exists(static other =>
                !other.IsBetweenCalls
                && (other.HasStarted ? other.Until?.Invoke() != false || other.Resource is not (null or Task) : other.IsPooled)
            );
        Skipped = Skipped with
        {
            BetweenCalls = Skipped.BetweenCalls + time,
            WithinCalls = Skipped.WithinCalls + (stallsCall ? time : TimeSpan.Zero),
        };
        Switches.Add(new(thread.Activity, thread.Steps, thread.Id) { Idle = time, StallsCall = stallsCall });
        Host.Elapsed += time;
        Note(_clock, StepKind.Time, time.Ticks);
    }

    private ControlledThread Jump(ControlledThread previous, Reason reason)
    {
        if (reason == Reason.Preempted)
        {
            Note(previous, StepKind.Preemption);
        }

        if (IsHeldBack(previous, reason))
        {
            var tick = _candidates.Append(previous).Select(static thread => thread.Cause!).MinBy(static cause => cause.FiredAt)!;
            Overtaking = new(tick.FiredAt, tick.SwitchesBefore, Timers[0].Due);
        }

        Switches.Add(new(previous.Activity, previous.Steps, Switch.Jump));
        Skipped = Skipped with { ToTimers = Skipped.ToTimers + Timers[0].Due - Host.Elapsed };
        return _clock;
    }

    private ControlledThread Choose(ControlledThread previous, Reason reason)
    {
        var starved = _candidates.FindIndex(static thread => thread.PassedOver >= PassedOverMax);
        var at = starved >= 0 ? starved : _strategy.Choose(previous, _candidates);
        if (reason == Reason.Preempted)
        {
            Note(previous, StepKind.Preemption);
        }

        if (reason == Reason.Preempted || (at > 0 && starved < 0))
        {
            Switches.Add(new(previous.Activity, previous.Steps, _candidates[at].Id));
        }

        foreach (var thread in _candidates)
        {
            thread.PassedOver += reason == Reason.Yielded ? PassedOverMax / 4 : 1;
        }

        _candidates[at].PassedOver = 0;
        return _candidates[at];
    }

    private void AdvanceClock()
    {
        Memory?.Flush();
        while (_strategy.LateTick is { } late && Timers[0].Due >= late.Began && Timers[0].Due < late.Due)
        {
            Skipped = Skipped with { ToTimers = Skipped.ToTimers + late.Due - Timers[0].Due };
            Timers[0].Postpone(late.Due + SkippedTime.Moment);
        }

        if (Timers[0].Due - Host.Elapsed is { Ticks: > 0 } jump)
        {
            _slack -= jump <= _slack ? jump : TimeSpan.Zero;
            Host.Elapsed += jump;
            Note(_clock, StepKind.Time, jump.Ticks);
        }

        while (Timers.Count > 0 && Timers[0].Due <= Host.Elapsed)
        {
            _firing = Timers[0];
            if (Skipped.Total > TimeSpan.Zero && _firing.IsTimeout)
            {
                Skipped = Skipped with { HasTimedOut = true };
            }

            if (JumpMax > TimeSpan.Zero && Skipped.Total == TimeSpan.Zero)
            {
                _loops.OnFiring(Timers);
            }

            _firing.Fire();
        }

        _firing = null;
    }

    private void BeginSlice()
    {
        _sliceBegan = Steps;
        _idleRounds = 0;
    }

    private void Resume(ControlledThread? thread)
    {
        if (thread is null)
        {
            _caller.Wake();
            return;
        }

        if (thread.Carrier is null)
        {
            Assign(thread);
        }

        BeginSlice();
        Running = thread;
        thread.HasStarted = true;
        thread.Carrier!.Wake();
    }

    private Halt AwaitHalt()
    {
        // Wait in parts, so that a suspension of the whole process, however long, uses up only one part of the timeout.
        const int Parts = 4;
        var idleParts = 0;
        for (var seen = Steps; !_caller.Park(_watchdog / Parts); seen = Steps)
        {
            idleParts = seen == Steps ? idleParts + 1 : 0;
            if (idleParts >= Parts && !System.Diagnostics.Debugger.IsAttached)
            {
                IsAborting = true;
                return _halt = Halt.Stuck;
            }
        }

        return _halt;
    }

    private void ThrowIfAborting(ControlledThread thread)
    {
        if (!IsAborting)
        {
            return;
        }

        if (++_aborts > AbortsMax)
        {
            _carriers[thread.Carrier!.Number] = new Carrier(thread.Carrier.Number).Start(Execute);
            _caller.Wake();
            Thread.Sleep(Timeout.Infinite);
        }

        throw new RunAbortedException();
    }

    /// <summary>Why a thread gives up its turn.</summary>
    private enum Reason
    {
        Preempted,
        Yielded,
        Blocked,
    }
}
