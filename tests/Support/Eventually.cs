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
            var waited = TimeProvider.System.GetElapsedTime(started);
            if (waited > s_patience)
            {
                throw new TimeoutException($"waited {s_patience.TotalSeconds} s for {condition}\n{evidence?.Invoke()}");
            }

            // A check may cost a process or a handshake, so a long wait checks less often.
            await Task.Delay(Math.Max(milliseconds, (int)Math.Min(waited.TotalMilliseconds / 8, 500)), stop);
        }
    }

    /// <inheritdoc cref="TrueAsync(Func{Task{bool}}, Func{string}?, string)"/>
    public static Task TrueAsync(
        Func<bool> holds,
        Func<string>? evidence = null,
        [CallerArgumentExpression(nameof(holds))] string condition = ""
    ) => TrueAsync(() => Task.FromResult(holds()), evidence, condition);

    /// <summary>Asks until the answer is the expected one, and returns it.</summary>
    public static async Task<T> ReturnsAsync<T>(
        Func<Task<T>> ask,
        Func<T, bool> isExpected,
        Func<string>? evidence = null,
        [CallerArgumentExpression(nameof(isExpected))] string condition = ""
    )
    {
        T answer = default!;
        await TrueAsync(
            async () => isExpected(answer = await ask()),
            () => $"the last answer was {answer}\n{evidence?.Invoke()}",
            condition
        );
        return answer;
    }

    /// <summary>Repeats an attempt while it fails in an expected way, and returns its result.</summary>
    public static async Task<T> SucceedsAsync<T, TFailure>(
        Func<Task<T>> attempt,
        Func<TFailure, bool> isExpected,
        [CallerArgumentExpression(nameof(attempt))] string condition = ""
    )
        where TFailure : Exception
    {
        var (result, last) = (default(T)!, default(TFailure));
        await TrueAsync(TryAsync, () => $"the last failure was {last}", condition);
        return result;

        async Task<bool> TryAsync()
        {
            try
            {
                result = await attempt();
                return true;
            }
            catch (TFailure failure) when (isExpected(failure))
            {
                last = failure;
                return false;
            }
        }
    }
}
