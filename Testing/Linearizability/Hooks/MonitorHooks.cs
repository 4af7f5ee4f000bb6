using System.Reflection;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for mutually exclusive locks. A controlled thread (one that the test's scheduler runs) waits in the scheduler until no other
/// thread holds the lock. It then takes the real lock, so the real rules and errors still apply.
/// </summary>
internal static class MonitorHooks
{
    [Replaces(typeof(Monitor))]
    public static void Enter(object gate) => TryEnter(gate, WaitLimit.Of());

    [Replaces(typeof(Monitor))]
    public static void Enter(object gate, ref bool isTaken) => isTaken = TryEnter(gate, WaitLimit.Of());

    [Replaces(typeof(Monitor))]
    public static bool TryEnter(object gate) => TryEnter(gate, WaitLimit.Of(0));

    [Replaces(typeof(Monitor))]
    public static void TryEnter(object gate, ref bool isTaken) => isTaken = TryEnter(gate);

    [Replaces(typeof(Monitor))]
    public static void TryEnter(object gate, int timeout, ref bool isTaken) => isTaken = TryEnter(gate, WaitLimit.Of(timeout));

    [Replaces(typeof(Monitor))]
    public static void TryEnter(object gate, TimeSpan timeout, ref bool isTaken) => isTaken = TryEnter(gate, WaitLimit.Of(timeout));

    [Replaces(typeof(Monitor))]
    public static bool TryEnter(object gate, WaitLimit limit) =>
        Claim(gate, limit) && Settle(gate, limit, Monitor.TryEnter(gate, RealTime(limit)));

    [Replaces(typeof(Monitor))]
    public static void Exit(object gate)
    {
        Monitor.Exit(gate);
        Forget(held => held == gate && !Monitor.IsEntered(gate));
    }

    [Replaces(typeof(Monitor))]
    public static bool Wait(object gate, int timeout, bool _) => Wait(gate, WaitLimit.Of(timeout));

    [Replaces(typeof(Monitor))]
    public static bool Wait(object gate, TimeSpan timeout, bool _) => Wait(gate, WaitLimit.Of(timeout));

    [Replaces(typeof(Monitor))]
    public static bool Wait(object gate, WaitLimit limit)
    {
        if (ControlledThread.Current is not { } thread || !Monitor.IsEntered(gate))
        {
            return Monitor.Wait(gate, limit.Time);
        }

        var (depth, pulse) = (0, new PulseWait(gate));
        for (; Monitor.IsEntered(gate); depth++)
        {
            Exit(gate);
        }

        ThreadInterruptedException? interruption = null;
        try
        {
            thread.Scheduler.Block(thread, pulse, () => pulse.IsPulsed, limit.Time == TimeSpan.Zero ? TimeSpan.FromTicks(1) : limit.Time);
        }
        catch (ThreadInterruptedException failure)
        {
            interruption = failure;
        }

        // A wait that has timed out can still be pulsed until it has the lock again (System.Threading.Condition).
        thread.EndingWait = pulse;
        for (; depth > 0; depth--)
        {
            Enter(gate);
        }

        thread.EndingWait = null;
        return interruption is null ? pulse.IsPulsed : throw interruption;
    }

    [Replaces(typeof(Monitor))]
    public static void Pulse(object gate)
    {
        Monitor.Pulse(gate);
        WaitsFor(gate).FirstOrDefault()?.IsPulsed = true;
    }

    [Replaces(typeof(Monitor))]
    public static void PulseAll(object gate)
    {
        Monitor.PulseAll(gate);
        foreach (var wait in WaitsFor(gate))
        {
            wait.IsPulsed = true;
        }
    }

    [Replaces]
    public static void Enter(Lock gate) => TryEnter(gate, WaitLimit.Of());

    [Replaces]
    public static bool TryEnter(Lock gate) => TryEnter(gate, WaitLimit.Of(0));

    [Replaces]
    public static bool TryEnter(Lock gate, WaitLimit limit) => Claim(gate, limit) && Settle(gate, limit, gate.TryEnter(RealTime(limit)));

    [Replaces]
    public static Lock.Scope EnterScope(Lock gate)
    {
        Enter(gate);
        var scope = gate.EnterScope();
        gate.Exit();
        return scope;
    }

    [Replaces]
    public static void Exit(Lock gate)
    {
        gate.Exit();
        ForgetReleased();
    }

    [Replaces]
    public static void Dispose(ref Lock.Scope scope)
    {
        scope.Dispose();
        ForgetReleased();
    }

    /// <summary>
    /// Runs the factory under a lock that the scheduler controls. Otherwise, a second thread would block on the lazy value's
    /// internal lock, which the scheduler cannot see.
    /// </summary>
    [Replaces]
    public static T Value<T>(Lazy<T> lazy) =>
        lazy.IsValueCreated
        || typeof(Lazy<T>).GetProperty("Mode", BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(lazy)
            is LazyThreadSafetyMode.None
                or LazyThreadSafetyMode.PublicationOnly
            ? lazy.Value
            : Locked(lazy, () => lazy.Value);

    [Replaces(typeof(LazyInitializer))]
    public static T EnsureInitialized<T>(ref T target, ref bool isReady, ref object? gate) =>
        EnsureInitialized(ref target, ref isReady, ref gate, Activator.CreateInstance<T>);

    [Replaces(typeof(LazyInitializer))]
    public static T EnsureInitialized<T>(ref T target, ref bool isReady, ref object? gate, Func<T> create)
    {
        using var held = new Held(isReady ? new() : LazyInitializer.EnsureInitialized(ref gate));
        return LazyInitializer.EnsureInitialized(ref target, ref isReady, ref gate, create);
    }

    [Replaces(typeof(LazyInitializer))]
    public static T EnsureInitialized<T>(ref T? target, ref object? gate, Func<T> create)
        where T : class
    {
        using var held = new Held(target is null ? LazyInitializer.EnsureInitialized(ref gate) : new());
        return LazyInitializer.EnsureInitialized(ref target, ref gate, create);
    }

    /// <summary>Waits until no other controlled thread holds the lock. Returns false after the timeout.</summary>
    private static bool Claim<T>(T gate, WaitLimit limit)
        where T : class =>
        ControlledThread.Current is not { } thread || thread.Scheduler.Block(thread, gate, () => !IsHeldByOther(thread, gate), limit.Time);

    /// <summary>
    /// Records the thread as the lock's owner if it got the real lock. If it did not, an earlier run or an uncontrolled thread of the test
    /// still holds the lock, and the thread waits as in a deadlock.
    /// </summary>
    private static bool Settle<T>(T gate, WaitLimit limit, bool isTaken)
        where T : class
    {
        if (isTaken)
        {
            ControlledThread.Current?.Locks.Add(gate);
            RaceDetector.Of(ControlledThread.Current)?.Acquire(ControlledThread.Current!, gate);
        }
        else
        {
            limit.Await(gate, static () => false);
        }

        return isTaken;
    }

    private static TimeSpan RealTime(WaitLimit limit) => ControlledThread.Current is null ? limit.Time : TimeSpan.FromSeconds(1);

    private static bool IsHeldByOther(ControlledThread thread, object gate)
    {
        foreach (var other in thread.Scheduler.Threads)
        {
            if (other != thread && other.Locks.Count > 0 && other.Locks.Contains(gate, ReferenceEqualityComparer.Instance))
            {
                return true;
            }
        }

        return false;
    }

    private static void ForgetReleased() => Forget(static held => held is Lock { IsHeldByCurrentThread: false });

    private static void Forget(Predicate<object> isReleased)
    {
        if (ControlledThread.Current is { } thread && thread.Locks.Find(isReleased) is { } gate)
        {
            RaceDetector.Of(thread)?.Release(thread, gate);
            thread.Locks.RemoveAll(isReleased);
        }
    }

    private static IEnumerable<PulseWait> WaitsFor(object gate) =>
        (ControlledThread.Current?.Scheduler.Threads ?? [])
            .Select(static thread => thread.EndingWait ?? thread.Resource)
            .OfType<PulseWait>()
            .Where(wait => wait.Gate == gate && !wait.IsPulsed);

    private static T Locked<T>(object gate, Func<T> read)
    {
        using var held = new Held(gate);
        return read();
    }

    /// <summary>A thread in <see cref="Monitor.Wait(object)"/>.</summary>
    internal sealed class PulseWait(object gate)
    {
        public object Gate => gate;

        public bool IsPulsed { get; set; }
    }

    private readonly struct Held : IDisposable
    {
        private readonly object _gate;

        public Held(object gate) => Enter(_gate = gate);

        public void Dispose() => Exit(_gate);
    }
}
