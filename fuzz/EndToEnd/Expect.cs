using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>Expectations in virtual time, where a bound on a duration is exact.</summary>
internal static class Expect
{
    public static void That([DoesNotReturnIf(false)] bool holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        Violation.Unless(holds, $"expected {what}");

    public static void Equal<T>(T expected, T actual, [CallerArgumentExpression(nameof(actual))] string what = "")
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            throw new Violation($"{what} is {actual}, not {expected}");
        }
    }

    public static void Between(double least, double most, double actual, [CallerArgumentExpression(nameof(actual))] string what = "") =>
        Violation.Unless(actual >= least && actual <= most, $"{what} is {actual:0.###}, not from {least:0.###} to {most:0.###}");

    /// <summary>Expects that the text contains the part, or that both are null.</summary>
    public static void Says(string? part, string? text, [CallerArgumentExpression(nameof(text))] string what = "") =>
        Violation.Unless(
            part is null ? text is null : text?.Contains(part, StringComparison.Ordinal) == true,
            $"{what} is '{text}', and must say '{part}'"
        );

    /// <summary>
    /// Each rule lists the actions that it allows, and applies if that list is not empty. Expects an action of the first rule that applies,
    /// or an empty string if none does.
    /// </summary>
    public static void FirstOf(IEnumerable<IEnumerable<string>> rules, string action)
    {
        var allowed = rules.Select(Enumerable.ToList).FirstOrDefault(static actions => actions.Count > 0, [""]);
        Violation.Unless(allowed.Contains(action), $"the action is '{action}', not '{string.Join("' or '", allowed)}'");
    }

    public static void InOrder<T>(
        IEnumerable<T> expected,
        IEnumerable<T> actual,
        [CallerArgumentExpression(nameof(actual))] string what = ""
    ) => Equal($"[{string.Join(' ', expected)}]", $"[{string.Join(' ', actual)}]", what);

    /// <summary>The same items, in any order.</summary>
    public static void Same<T>(
        IEnumerable<T> expected,
        IEnumerable<T> actual,
        [CallerArgumentExpression(nameof(actual))] string what = ""
    ) => InOrder(expected.Order(), actual.Order(), what);

    public static T Throws<T>(Action call, [CallerArgumentExpression(nameof(call))] string what = "")
        where T : Exception
    {
        try
        {
            call();
        }
        catch (T failure)
        {
            return failure;
        }

        throw new Violation($"{what} must throw {typeof(T).Name}");
    }

    public static async Task<T> ThrowsAsync<T>(Task call, [CallerArgumentExpression(nameof(call))] string what = "")
        where T : Exception =>
        await FailureOfAsync(call) as T ?? throw new Violation($"{what} must throw {typeof(T).Name}: {call.Exception?.InnerException}");

    public static async Task FailsAsync(FailureReason reason, Task call, [CallerArgumentExpression(nameof(call))] string what = "")
    {
        var failure = await FailureOfAsync(call);
        Violation.Unless(
            (failure as WetwareException)?.Reason == reason,
            $"{what} must fail with {reason}: {(failure as WetwareException)?.Reason} {failure?.Message}"
        );
    }

    public static async Task<Exception?> FailureOfAsync(Task call)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return call.IsCanceled ? new OperationCanceledException() : call.Exception?.InnerException;
    }

    public static async Task WithinAsync(double seconds, Task call, [CallerArgumentExpression(nameof(call))] string what = "")
    {
        await call.WaitAsync(TimeSpan.FromSeconds(seconds)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Violation.Unless(call.IsCompleted, $"{what} takes over {seconds} s");
        await call;
    }

    public static Task UntilAsync(double seconds, Func<bool> holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        UntilAsync(seconds, () => Task.FromResult(holds()), what);

    public static Task UntilAsync(double seconds, Func<Task<bool>> holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        PassesAsync(seconds, async () => That(await holds(), what));

    /// <summary>Repeats a check until it passes, for at most <c>seconds</c>.</summary>
    public static async Task PassesAsync(double seconds, Func<Task> check)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(50))
        {
            DelayMax = TimeSpan.FromMilliseconds(500),
            Timeout = TimeSpan.FromSeconds(seconds),
        };
        while (await FailureOfAsync(check()) is { } failure)
        {
            if (failure is not (Violation or WetwareException { IsTransient: true }) || !await retry.TryAgainAsync(CancellationToken.None))
            {
                throw new Violation($"after {retry.Elapsed.TotalSeconds:F1} s, {(failure is Violation ? failure.Message : failure)}");
            }
        }
    }
}
