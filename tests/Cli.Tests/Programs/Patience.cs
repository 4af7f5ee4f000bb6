namespace Wetware.Cli.Tests.Programs;

/// <summary>How long tests wait for other processes, and a way to wait for state that has no signal.</summary>
internal static class Patience
{
    /// <summary>The limit for any operation. A test that reaches it has found a hang.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Waits for a task that ends by itself.</summary>
    public static async Task<T> For<T>(Task<T> task, string what, Func<string>? evidence = null)
    {
        try
        {
            return await task.WaitAsync(Limit, Cancellation);
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"waited {Limit.TotalSeconds} s for {what}\n{evidence?.Invoke()}", late);
        }
    }

    /// <summary>Polls another process until it returns the expected result, because it cannot notify us.</summary>
    /// <returns>The expected result.</returns>
    public static Task<T> Until<T>(Func<Task<T>> ask, Func<T, bool> isIt, string what, Func<string>? evidence = null) =>
        Eventually.ReturnsAsync(() => For(ask(), what, evidence), isIt, evidence, what);
}
