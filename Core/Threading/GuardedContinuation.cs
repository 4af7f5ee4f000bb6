using System.Runtime.CompilerServices;

namespace Wetware.Core.Threading;

/// <summary>
/// A continuation whose exceptions go to a Guard instead of ending the process, for pooled objects that use awaiters directly. It is
/// created once, and used without allocating.
/// </summary>
internal readonly struct GuardedContinuation
{
    private readonly Action _continuation;

    public GuardedContinuation(Guard guard, Action continuation) => _continuation = () => guard.Run(continuation);

    /// <summary>Continues when the awaited work has completed, without the execution context.</summary>
    public void RunAfter<TAwaiter>(TAwaiter awaiter)
        where TAwaiter : struct, ICriticalNotifyCompletion => awaiter.UnsafeOnCompleted(_continuation);
}
