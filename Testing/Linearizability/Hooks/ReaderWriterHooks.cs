using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for ReaderWriterLockSlim. The real lock decides who may enter, but does not know which threads wait in the scheduler. So its rule
/// for waiters is reimplemented here: while a writer waits, no thread begins to read. A reader that waits for a second reader can therefore
/// deadlock with a writer that arrives between them.
/// </summary>
internal static class ReaderWriterHooks
{
    private enum Mode
    {
        Read,
        Upgradeable,
        Write,
    }

    [Replaces]
    public static void EnterReadLock(ReaderWriterLockSlim gate) => TryEnterReadLock(gate, WaitLimit.Of());

    [Replaces]
    public static void EnterWriteLock(ReaderWriterLockSlim gate) => TryEnterWriteLock(gate, WaitLimit.Of());

    [Replaces]
    public static void EnterUpgradeableReadLock(ReaderWriterLockSlim gate) => TryEnterUpgradeableReadLock(gate, WaitLimit.Of());

    [Replaces]
    public static bool TryEnterReadLock(ReaderWriterLockSlim gate, WaitLimit limit) => Enter(gate, Mode.Read, limit, gate.TryEnterReadLock);

    [Replaces]
    public static bool TryEnterWriteLock(ReaderWriterLockSlim gate, WaitLimit limit) =>
        Enter(gate, Mode.Write, limit, gate.TryEnterWriteLock);

    [Replaces]
    public static bool TryEnterUpgradeableReadLock(ReaderWriterLockSlim gate, WaitLimit limit) =>
        Enter(gate, Mode.Upgradeable, limit, gate.TryEnterUpgradeableReadLock);

    [Replaces]
    public static void ExitReadLock(ReaderWriterLockSlim gate) => SignalHooks.Release(gate, gate.ExitReadLock);

    [Replaces]
    public static void ExitWriteLock(ReaderWriterLockSlim gate) => SignalHooks.Release(gate, gate.ExitWriteLock);

    [Replaces]
    public static void ExitUpgradeableReadLock(ReaderWriterLockSlim gate) => SignalHooks.Release(gate, gate.ExitUpgradeableReadLock);

    [Replaces]
    public static int WaitingReadCount(ReaderWriterLockSlim gate) => gate.WaitingReadCount + CountWaiting(gate, Mode.Read);

    [Replaces]
    public static int WaitingUpgradeCount(ReaderWriterLockSlim gate) => gate.WaitingUpgradeCount + CountWaiting(gate, Mode.Upgradeable);

    [Replaces]
    public static int WaitingWriteCount(ReaderWriterLockSlim gate) => gate.WaitingWriteCount + CountWaiting(gate, Mode.Write);

    private static bool Enter(ReaderWriterLockSlim gate, Mode mode, WaitLimit limit, Func<TimeSpan, bool> tryEnter)
    {
        if (ControlledThread.Current is not { } thread)
        {
            return tryEnter(limit.Time);
        }

        var mayPass = mode == Mode.Write || gate.IsReadLockHeld || gate.IsUpgradeableReadLockHeld || gate.IsWriteLockHeld;
        thread.Request = new Request(gate, mode);
        try
        {
            return SignalHooks.Retry(gate, limit, time => (mayPass || CountWaiting(gate, Mode.Write) == 0) && tryEnter(time));
        }
        finally
        {
            thread.Request = null;
            if (mode == Mode.Write && limit.Time > TimeSpan.Zero && !gate.IsWriteLockHeld)
            {
                // A writer that gives up lets the readers behind it in.
                SignalHooks.Release(gate, static () => { });
            }
        }
    }

    private static int CountWaiting(ReaderWriterLockSlim gate, Mode mode) =>
        ControlledThread.Current?.Scheduler is { } scheduler
            ? scheduler.Threads.Count(other => new Request(gate, mode).Equals(other.Request))
            : 0;

    private sealed record Request(ReaderWriterLockSlim Gate, Mode Mode);
}
