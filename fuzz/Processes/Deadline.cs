using Wetware.Core;

namespace Wetware.Fuzz.Processes;

/// <summary>Runs calls of clients with a deadline. If a call continues after it, the test fails.</summary>
internal static class Deadline
{
    /// <summary>The longest time between the deadline of a call and its return, on a busy computer.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    /// <summary>Makes a call.</summary>
    /// <returns>Null; or why the call failed. The exception says whether the call may have taken effect.</returns>
    /// <exception cref="ProcessFailure">The call did not return in time, or failed unexpectedly.</exception>
    public static async Task<Exception?> CallAsync(
        string what,
        TimeSpan patience,
        Func<CancellationToken, Task> call,
        CancellationToken end
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(end);
        limit.CancelAfter(patience);
        try
        {
            await call(limit.Token).WaitAsync(patience + s_grace, CancellationToken.None).ConfigureAwait(false);
            return null;
        }
        catch (TimeoutException)
        {
            throw new ProcessFailure(
                $"{what} had a timeout of {patience.TotalSeconds} s, and still runs {s_grace.TotalSeconds} s after it"
            );
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return failure;
        }
    }
}
