using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>The timeout and the token of a wait, from any of its overloads.</summary>
internal readonly record struct WaitLimit(TimeSpan Time, CancellationToken Token)
{
    public static WaitLimit Of() => Of(Timeout.Infinite);

    public static WaitLimit Of(int milliseconds) => Of(milliseconds, CancellationToken.None);

    public static WaitLimit Of(TimeSpan timeout) => Of(timeout, CancellationToken.None);

    public static WaitLimit Of(CancellationToken token) => Of(Timeout.Infinite, token);

    public static WaitLimit Of(int milliseconds, CancellationToken token) => Of(TimeSpan.FromMilliseconds(milliseconds), token);

    public static WaitLimit Of(TimeSpan timeout, CancellationToken token)
    {
        var milliseconds = (long)timeout.TotalMilliseconds;
        ArgumentOutOfRangeException.ThrowIfLessThan(milliseconds, Timeout.Infinite, nameof(timeout));
        return new(TimeSpan.FromMilliseconds(milliseconds), token);
    }

    /// <summary>
    /// Waits in the test's scheduler until the condition holds, the token is cancelled or the timeout passes. So the caller's real wait
    /// afterwards returns at once. On a thread that the scheduler does not control, it leaves all the waiting to the real wait.
    /// </summary>
    /// <returns>The timeout in milliseconds to pass to the real wait.</returns>
    public int Await(object? resource, Func<bool> isReady)
    {
        if (ControlledThread.Current is not { } thread)
        {
            return (int)Time.TotalMilliseconds;
        }

        var token = Token;
        thread.Scheduler.Block(thread, resource, () => token.IsCancellationRequested || isReady(), Time);
        return 0;
    }
}
