using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Replaces the base library's YieldAwaitable in rewritten code. The original uses the global queue of the thread pool, which the scheduler
/// cannot intercept.
/// </summary>
[SuppressMessage("Performance", "CA1822", Justification = "The members are those of the original.")]
internal readonly struct YieldAwaitable
{
    public YieldAwaiter GetAwaiter() => default;

    public readonly struct YieldAwaiter : ICriticalNotifyCompletion
    {
        public bool IsCompleted => false;

        private static ConfiguredTaskAwaitable.ConfiguredTaskAwaiter Local =>
            Task
                .CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext)
                .GetAwaiter();

        public void GetResult() => Local.GetResult();

        public void OnCompleted(Action continuation) => Local.OnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation) => Local.UnsafeOnCompleted(continuation);
    }
}
