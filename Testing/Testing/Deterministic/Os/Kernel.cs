using System.Diagnostics;
using System.Numerics;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using Wetware.Core;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// The simulated operating system: the processes, threads and time of one run. It uses the controlled scheduler of the linearizability
/// checker, which runs one thread at a time. A step is what a thread does between two thread switches. Each step draws its random numbers
/// anew from the seed, so code that only a fresh process runs, such as a static constructor, does not change later steps.
/// </summary>
internal sealed unsafe class Kernel : IStrategy, IDisposable
{
    public const int StallMillisecondsMax = 20;

    /// <summary>When a run reaches its step limit, the report says which threads ran in this many final steps.</summary>
    private const int SampledSteps = 2_000;

    /// <summary>
    /// After this many readings of a clock in one step, each further reading advances virtual time, so that a loop that polls the clock
    /// ends.
    /// </summary>
    private const int FreeReadings = 256;

    private static readonly TimeSpan s_stepCost = TimeSpan.FromMicroseconds(5);

    private readonly List<string> _lastSteps = [];
    private readonly delegate* <bool, void> _setSimulated;
    private readonly double _shuffleChance;
    private readonly double _preemptChance;
    private readonly double _stallChance;
    private Prng _random;
    private Prng _entropy;
    private Prng _keys;
    private int _readings;
    private int _readingsUntilStall;
    private int _pointsLeft;
    private int _threads;

    public Kernel(ulong seed, nint setSimulated, TimeSpan watchdog)
    {
        _setSimulated = (delegate* <bool, void>)setSimulated;
        _random = new(seed);
        _shuffleChance = Pick([0.05, 0.3, 1]);
        _preemptChance = Pick([0, 0.05, 0.3]);
        _stallChance = Pick([0.002, 0.01, 0.04]);
        Scheduler = new(watchdog);
        Scheduler.Reset(this, new(default, seed));
        Network = new(this);

        double Pick(double[] choices) => choices[_random.Below((ulong)choices.Length)];
    }

    /// <summary>The kernel of the calling thread, which must be a simulated one.</summary>
    public static Kernel Current => OsProcess.Current.Kernel;

    public Scheduler Scheduler { get; }

    public Network Network { get; }

    public DescriptorTable Descriptors { get; } = new();

    public RunLog Log { get; private set; } = new();

    public RuntimeState Runtime { get; private set; } = new();

    public TimeSpan Now => Scheduler.Host.Elapsed;

    /// <summary>The random source for the kernel's choices.</summary>
    public ref Prng Random => ref _random;

    /// <summary>The random source for the runtime's random numbers.</summary>
    public ref Prng Entropy => ref _entropy;

    /// <summary>The random source for the cryptographic library.</summary>
    public ref Prng Keys => ref _keys;

    /// <summary>A hash of the thread and the time of each step.</summary>
    public ulong Schedule { get; private set; }

    /// <inheritdoc cref="Scheduler.HasExactTimers"/>
    public bool HasExactTimers
    {
        get => Scheduler.HasExactTimers;
        set => Scheduler.HasExactTimers = value;
    }

    public required long StepsMax { get; init; }

    /// <summary>The assembly of the scenario, which is the application of each host that runs no program of its own.</summary>
    public required Assembly Scenario { get; init; }

    /// <summary>Resets the application's static fields between runs; null if they keep their values.</summary>
    public StaticFields? Statics { get; init; }

    public long Steps { get; private set; }

    /// <summary>The last native function that the user's code or one of its packages has called in this step; null if none.</summary>
    public string? NativeCall { get; set; }

    public void Dispose() => Scheduler.Dispose();

    /// <summary>
    /// Drops the run's state after it has ended. The run's threads stay blocked for ever, and would otherwise keep that state in memory.
    /// </summary>
    public void ReleaseMemory()
    {
        Runtime = new();
        Log = new();
        Descriptors.Clear();
        Scheduler.Timers.Clear();
        Network.Computers.ForEach(static computer => computer.ReplaceDisk());
    }

    public void Write(string source, string text, bool isOfApplication = false) => Log.Add(Now, source, text, isOfApplication);

    /// <summary>Fails the run, because the calling thread uses something that the seed does not control.</summary>
    public void Escape(string what) =>
        Scheduler.Fail(
            new EscapeException($"{OsProcess.Current.Computer.Name} left the simulation: {what}\n{new StackTrace(2, fNeedFileInfo: true)}")
        );

    public ControlledThread NewThread(OsProcess process, string name, Action body, bool isPooled) =>
        new(Scheduler, ++_threads, name, () => Run(body)) { Owner = process, IsPooled = isPooled };

    /// <summary>Runs an action with hooks switched off, so that simulated code can call the kernel's methods that switch threads.</summary>
    public void Call(Action call)
    {
        _setSimulated(false);
        call();
        _setSimulated(true);
    }

    /// <summary>The reverse of <see cref="Call"/>: a hook runs an action with hooks switched on.</summary>
    public void Simulate(Action call)
    {
        _setSimulated(true);
        call();
        _setSimulated(false);
    }

    /// <summary>Runs an action inside the scheduler after a delay in virtual time. The action must not wait.</summary>
    public void After(TimeSpan delay, Action action) => new VirtualTimer(Scheduler, action).Change(delay, TimeSpan.Zero);

    /// <summary>A time between half and twice the given one, and rarely much more.</summary>
    public TimeSpan Around(TimeSpan usual) => usual * (0.5 + (_random.NextDouble() * (_random.Chance(0.01) ? 10 : 1.5)));

    /// <summary>
    /// Lets other threads run until the condition holds. Returns false if the timeout expires first. A negative timeout means no limit.
    /// </summary>
    public bool Wait(Func<bool> until, double milliseconds = -1)
    {
        if (until() || milliseconds == 0)
        {
            return until();
        }

        var holds = Scheduler.Block(
            ControlledThread.Current!,
            null,
            until,
            milliseconds < 0 ? null : TimeSpan.FromMilliseconds(milliseconds)
        );
        BeginStep();
        return holds;
    }

    public void Sleep(double milliseconds) => Wait(static () => false, milliseconds);

    /// <summary>Lets the scheduler switch to any thread that can run, or continue with the caller. The seed decides.</summary>
    public void Yield()
    {
        var process = OsProcess.Current;
        process.Preempted++;
        Scheduler.Reschedule(ControlledThread.Current!);
        process.Preempted--;
        BeginStep();
    }

    /// <summary>
    /// Marks a point at which the scheduler may switch threads. It is called where the caller may have woken another thread, so that the
    /// woken thread can overtake the caller.
    /// </summary>
    public void Point()
    {
        if (--_pointsLeft == 0)
        {
            Yield();
        }
    }

    public TimeSpan ReadClock()
    {
        _readings++;
        if (_readingsUntilStall > 0 && !HasExactTimers && IsRepeatable() && --_readingsUntilStall == 0)
        {
            Stall();
        }
        else if (_readings > FreeReadings)
        {
            Scheduler.Host.Elapsed += TimeSpan.FromTicks(_readings / FreeReadings);
        }

        return Now;
    }

    bool IStrategy.Preempts(ControlledThread thread) => false;

    int IStrategy.Choose(ControlledThread previous, List<ControlledThread> candidates) =>
        candidates.Count > 1 && _random.Chance(_shuffleChance) ? (int)_random.Below((ulong)candidates.Count) : 0;

    /// <summary>
    /// Whether the caller would read the clock here regardless of earlier runs in this process. That is false in a static
    /// constructor, and in the runtime's caches of certificate stores and JSON accessors. Stalling a static constructor would also
    /// block other threads in native code.
    /// </summary>
    private static bool IsRepeatable() => !Array.Exists(new StackTrace().GetFrames(), static frame => HasStaticState(frame.GetMethod()));

    private static bool HasStaticState(MethodBase? method) =>
        method is ConstructorInfo { IsStatic: true } or { DeclaringType.Name: "ReflectionEmitCachingMemberAccessor" }
        || (method is { Name: nameof(X509Chain.Build) } && method.DeclaringType == typeof(X509Chain));

    private int DrawReading(double chance) => _random.Chance(chance) ? _random.Between(1, 1 << _random.Between(1, 4)) : 0;

    /// <summary>
    /// Suspends the calling thread for a random time, as on an overloaded host, so that work piles up for it. Another stall is then likely.
    /// </summary>
    private void Stall()
    {
        var process = OsProcess.Current;
        process.Preempted++;
        Sleep(StallMillisecondsMax * Math.Pow(0.01, _random.NextDouble()));
        process.Preempted--;
        _readingsUntilStall = DrawReading(0.6);
    }

    private void Run(Action body)
    {
        BeginStep();
        _setSimulated(true);
        try
        {
            body();
        }
        finally
        {
            _setSimulated(false);
        }
    }

    private void BeginStep()
    {
        var thread = ControlledThread.Current!;
        Scheduler.Begin(thread, activity: 0);
        Scheduler.Switches.Clear();
        Scheduler.Host.Elapsed += s_stepCost;
        Schedule = BitOperations.RotateLeft((Schedule ^ (ulong)Now.Ticks ^ ((ulong)thread.Id << 40)) * 0x9E3779B97F4A7C15, 23);
        Steps++;
        NativeCall = null;
        _entropy = _random.Fork();
        _keys = _random.Fork();
        _readings = 0;
        _readingsUntilStall = DrawReading(_stallChance);
        _pointsLeft = _random.Chance(_preemptChance) ? _random.Between(1, 3) : 0;
        if (Steps > StepsMax - SampledSteps)
        {
            NoteLateStep(thread);
        }
    }

    private void NoteLateStep(ControlledThread thread)
    {
        _lastSteps.Add(OsProcess.Describe(thread));
        if (Steps == StepsMax)
        {
            var busiest = _lastSteps.CountBy(static name => name).OrderByDescending(static one => one.Value).Take(5);
            Scheduler.Fail(
                new HangException(
                    $"the run has reached StepsMax, {StepsMax}; its last steps were mostly:{string.Concat(busiest.Select(static one => $"\n  {one.Value} x {one.Key}"))}"
                )
            );
        }
    }
}
