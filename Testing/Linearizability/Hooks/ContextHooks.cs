using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks that keep posted callbacks under the scheduler's control. The default <see cref="SynchronizationContext"/> posts to the global
/// queue of the thread pool, but <see cref="PoolCapture"/> can only intercept work in a thread's local queue.
/// </summary>
internal static class ContextHooks
{
    [Replaces(typeof(SynchronizationContext))]
    public static SynchronizationContext NewSynchronizationContext() => new Local();

    /// <summary>Replaces the call of the base class in an override of <see cref="SynchronizationContext.Post"/>.</summary>
    public static void PostToPool(SynchronizationContext _, SendOrPostCallback work, object? state) =>
        ThreadHooks.QueueUserWorkItem(work.Invoke, state);

    /// <summary>
    /// Installs a temporary controlled context if the thread has none. Called before the constructor of a <see cref="Progress{T}"/>, which
    /// would otherwise capture the default context.
    /// </summary>
    public static void BeginCapture()
    {
        if (SynchronizationContext.Current is null)
        {
            SynchronizationContext.SetSynchronizationContext(new Local { IsTemporary = true });
        }
    }

    public static void EndCapture()
    {
        if (SynchronizationContext.Current is Local { IsTemporary: true })
        {
            SynchronizationContext.SetSynchronizationContext(null);
        }
    }

    private sealed class Local : SynchronizationContext
    {
        public bool IsTemporary { get; init; }

        public override void Post(SendOrPostCallback d, object? state) => PostToPool(this, d, state);

        public override SynchronizationContext CreateCopy() => new Local();
    }
}
