using System.Runtime.CompilerServices;

namespace Wetware.Testing;

/// <summary>Waits for a state that has no signal. Prefer a signal or a fake clock where there is one.</summary>
internal static class Eventually
{
    /// <summary>A test that waits so long has found a hang. It is no promise of speed.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    /// <summary>Checks a condition until it holds.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="evidence">Describes the state after a timeout.</param>
    /// <param name="condition">The source text of the condition.</param>
    /// <exception cref="TimeoutException">It does not come to hold.</exception>
    public static async Task TrueAsync(
        Func<Task<bool>> holds,
        Func<string>? evidence = null,
        [CallerArgumentExpression(nameof(holds))] string condition = ""
    )
    {
        var (started, stop) = (TimeProvider.System.GetTimestamp(), TestContext.Current.CancellationToken);
        for (var milliseconds = 1; !await holds().WaitAsync(s_patience, stop); milliseconds = Math.Min(2 * milliseconds, 100))
        {
            if (TimeProvider.System.GetElapsedTime(started) > s_patience)
            {
                throw new TimeoutException($"waited {s_patience.TotalSeconds} s for {condition}\n{evidence?.Invoke()}");
            }

            await Task.Delay(milliseconds, stop);
        }
    }

    /// <inheritdoc cref="TrueAsync(Func{Task{bool}}, Func{string}?, string)"/>
    public static Task TrueAsync(
        Func<bool> holds,
        Func<string>? evidence = null,
        [CallerArgumentExpression(nameof(holds))] string condition = ""
    ) => TrueAsync(() => Task.FromResult(holds()), evidence, condition);
}
