using System.Runtime.ExceptionServices;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Runs a test program once on threads that the scheduler controls, and records its history. Client 0 also makes the calls that run alone,
/// before and after the concurrent clients.
/// </summary>
internal sealed class ControlledRun<TInput, TOutput>(
    Scheduler scheduler,
    Sandbox sandbox,
    Twins twins,
    Subject subject,
    ExploreOptions options
)
{
    /// <summary>
    /// The scheduler counts a thread's steps within an activity, which is usually a call. These are the ids of client 0's other
    /// activities: starting the clients, disposing of the object, and checking it before that.
    /// </summary>
    private const int Starting = 1 << 20;
    private const int Disposing = Starting + 1;
    private const int Checking = Starting + 2;

    /// <summary>The steps for which an invariant waits for each thread, if the test accepts that work never comes to rest.</summary>
    private const int RestlessStepsMax = 10_000;

    private readonly ObjectCopier _inward = new(sandbox.Inward, twins);
    private readonly ObjectCopier _outward = new(sandbox.Outward, twins);
    private object? _system;
    private long _clock;
    private int _switchesSeen;

    /// <summary>The calls in the order of their invocation. A call in progress has the return time <see cref="long.MaxValue"/>.</summary>
    public List<Operation<TInput, TOutput>> History { get; } = [];

    /// <inheritdoc cref="DiscardedTasks.FindBug"/>
    public (Exception Failure, Gap Gap)? Unawaited { get; set; }

    /// <inheritdoc cref="DiscardedTasks.Failures"/>
    public (Exception Failure, Gap Gap)[] FailedTasks { get; set; } = [];

    /// <summary>The idle times up to the last return.</summary>
    public List<Wait> Waits { get; } = [];

    /// <summary>The time that passes between the creation of the object and the first call.</summary>
    public TimeSpan FirstWait { get; init; }

    /// <summary>Whether background work comes to rest after each call.</summary>
    public bool SettlesEachCall { get; set; }

    public bool IsCreated { get; private set; }

    /// <summary>Whether the test's check after all calls is under way, or has thrown.</summary>
    public bool IsChecking { get; private set; }

    /// <summary>Whether background work was still running when the invariant was due.</summary>
    public bool IsRestless { get; private set; }

    /// <summary>It does not change while the run is aborted.</summary>
    public Disposal Disposal
    {
        get;
        private set => field = scheduler.IsAborting || scheduler.Failure is not null ? field : value;
    }

    /// <summary>The position in the history of the call that has thrown the exception that failed the run; null for none.</summary>
    public int? Thrower { get; private set; }

    /// <summary>
    /// An exception from copying a call or an output, or from the option <c>OutcomeOf</c>. It is a mistake in the test, not a bug in the
    /// object under test.
    /// </summary>
    public ExceptionDispatchInfo? Mistake { get; private set; }

    public void Start(ConcurrentProgram<PlannedCall<TInput>> program) => Start(program, 0, () => Lead(program));

    public Exception Outside(Exception failure) => (Exception)_outward.Copy(failure)!;

    private ControlledThread Start(ConcurrentProgram<PlannedCall<TInput>> program, int client, Action body) =>
        scheduler.Start(body, program.Clients.ElementAtOrDefault(client)?[0].Thread ?? 0, $"client {client}");

    private void Lead(ConcurrentProgram<PlannedCall<TInput>> program)
    {
        var thread = ControlledThread.Current!;
        scheduler.SetUp.Begin(scheduler.Steps);
        _system = subject.Create();
        scheduler.SetUp.End(scheduler.Steps);
        IsCreated = true;
        if (FirstWait > TimeSpan.Zero)
        {
            scheduler.Host.Paused += FirstWait;
            Waits.Add(new(Tick(), FirstWait));
        }

        Perform(0, program.Before);
        scheduler.Memory?.OnSynchronized(thread);
        var others = program
            .Clients.Index()
            .Skip(1)
            .Select(client => Start(program, client.Index, () => Perform(client.Index, client.Item)))
            .ToList();

        // Reschedule here, so that client 0 does not always make the first call.
        scheduler.Begin(thread, Starting);
        scheduler.Reschedule(thread);
        Perform(0, program.Clients.FirstOrDefault([]));
        scheduler.Block(thread, null, () => others.TrueForAll(static other => other.HasEnded));
        others.ForEach(other => thread.Clock = thread.Clock.Join(other.Clock));
        scheduler.Memory?.OnSynchronized(thread);
        Perform(0, program.After);
        if (subject.Check is { } check)
        {
            Check(thread, check);
        }

        scheduler.Begin(thread, Disposing);
        DisposeOfSystem();
        scheduler.IsFinished = true;
    }

    private void Check(ControlledThread thread, Action<object?> check)
    {
        // Time may pass before the check, as before a call.
        scheduler.Begin(thread, Checking);
        scheduler.Point(thread, default);
        var mayBeRestless = options.Accepts.Covers(Gap.OfRestlessWork);
        IsRestless = !scheduler.StopTime(thread, mayBeRestless ? RestlessStepsMax : options.StepsMax) && !scheduler.IsAborting;
        if (IsRestless && !mayBeRestless)
        {
            scheduler.Fail(new RunAbortedException());
            throw new RunAbortedException();
        }

        IsChecking = !scheduler.IsAborting;
        check(_system);
        IsChecking = false;
        scheduler.StartTime();
    }

    private void DisposeOfSystem()
    {
        if (_system is IDisposable or IAsyncDisposable)
        {
            scheduler.Observer?.OnDisposing();
        }

        Disposal = Disposal.Unfinished;
        try
        {
            if (_system is IAsyncDisposable disposable)
            {
                TaskHooks.Ended(disposable.DisposeAsync().AsTask()).GetAwaiter().GetResult();
            }
            else
            {
                (_system as IDisposable)?.Dispose();
            }

            Disposal = Disposal.None;
        }
        catch (Exception failure) when (!FailedAssertions.IsAssertion(failure.GetType()))
        {
            Disposal = Disposal.Threw;
            throw;
        }
    }

    private void Perform(int client, PlannedCall<TInput>[] calls)
    {
        var thread = ControlledThread.Current!;
        foreach (var call in calls)
        {
            scheduler.Begin(thread, call.Id);
            if (call.Id != calls[0].Id)
            {
                scheduler.Point(thread, default);
            }

            // Other calls may have returned while this one was preempted before its start, and it must see their writes.
            scheduler.Memory?.Flush();
            var (input, at) = (Atomically(() => _inward.Copy(call.Input)), History.Count);
            History.Add(new(client, call.Input, default, Tick(), long.MaxValue, CallOutcome.Unknown));
            scheduler.Note(thread, StepKind.Invoke, at);
            var (output, outcome) = Execute(input, at);
            var copy = Atomically(() => outcome == CallOutcome.Known ? (TOutput?)_outward.Copy(output) : default);
            History[at] = History[at] with { Output = copy, Returned = Tick(), Outcome = outcome };
            scheduler.Note(thread, StepKind.Return, at);
            if (SettlesEachCall)
            {
                scheduler.Settle(thread);
            }
        }
    }

    /// <summary>The next time of the history. The idle times since the last one come before it.</summary>
    private long Tick()
    {
        for (; _switchesSeen < scheduler.Switches.Count; _switchesSeen++)
        {
            if (scheduler.Switches[_switchesSeen].Idle is { Ticks: > 0 } idle)
            {
                Waits.Add(new(++_clock, idle));
            }
        }

        return ++_clock;
    }

    private (object? Output, CallOutcome Outcome) Execute(object? input, int at)
    {
        try
        {
            return (subject.Execute(_system, input), CallOutcome.Known);
        }
        catch (Exception failure) when (!scheduler.IsAborting)
        {
            if (Atomically(() => options.OutcomeOf?.Invoke(Outside(failure))) is { } outcome and not CallOutcome.Known)
            {
                return (null, outcome);
            }

            Thrower = at;
            throw;
        }
    }

    /// <summary>
    /// Runs code that is not under test without preemption, and records an exception as a <c>Mistake</c>. Throws if the run has ended.
    /// </summary>
    private T Atomically<T>(Func<T> work)
    {
        if (scheduler.IsAborting || scheduler.Failure is not null)
        {
            throw new RunAbortedException();
        }

        Probes.BeginAtomic();
        try
        {
            return work();
        }
        catch (Exception failure)
        {
            Mistake = ExceptionDispatchInfo.Capture(failure);
            throw;
        }
        finally
        {
            Probes.EndAtomic();
        }
    }
}
