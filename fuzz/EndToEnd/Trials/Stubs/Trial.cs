using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>The random choices, the clock and the log of one trial. Times are virtual seconds.</summary>
internal sealed class Trial(ulong seed) : ILogger
{
    /// <summary>The seconds that count as "at once": enough for the simulator's steps of a few calls.</summary>
    public const double Instant = 0.03;

    private readonly List<string> _events = [];
    private Prng _random = new(seed);

    public static double Now => Kernel.Current.Now.TotalSeconds;

    public string LastMessage { get; private set; } = "";

    public static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    public static Task PassAsync(double seconds = Instant) => Task.Delay(Seconds(seconds));

    /// <summary>Expects that a call, which has just begun, ends after this time and no sooner.</summary>
    public static async Task TakesAsync(
        double seconds,
        Task call,
        double slack = Instant,
        [CallerArgumentExpression(nameof(call))] string what = ""
    )
    {
        var began = Now;
        await Expect.WithinAsync(seconds + slack, call, what);
        Expect.Between(seconds - Instant, seconds + slack, Now - began, $"the time of {what}");
    }

    public static async Task GivesAsync<T>(
        T expected,
        double seconds,
        Task<T> call,
        [CallerArgumentExpression(nameof(call))] string what = ""
    )
    {
        await TakesAsync(seconds, call, Instant, what);
        Expect.Equal(expected, await call, what);
    }

    /// <summary>Expects that running work ends at once when it is cancelled.</summary>
    public static async Task CancelsAsync(Func<CancellationToken, Task> start, double after = Instant)
    {
        using var stop = new CancellationTokenSource(Seconds(after));
        await TakesAsync(after, Expect.ThrowsAsync<OperationCanceledException>(start(stop.Token)));
    }

    /// <summary>Expects that no background work polls. Only the timers of connections remain.</summary>
    public static async Task RestsAsync(int connections = 0)
    {
        await PassAsync(5);
        var steps = Kernel.Current.Steps;
        await PassAsync(20);
        Expect.Between(0, 12 * (connections + 1), Kernel.Current.Steps - steps);
    }

    public bool Chance(double probability = 0.5) => _random.Chance(probability);

    public int Between(int minimum, int maximum) => _random.Between(minimum, maximum);

    public T Pick<T>(params ReadOnlySpan<T> choices) => choices[Between(0, choices.Length - 1)];

    /// <summary>Returns one of the rare values with the given probability, and otherwise the usual value.</summary>
    public T Vary<T>(double probability, T usual, params ReadOnlySpan<T> rare) => Chance(probability) ? Pick(rare) : usual;

    public ImmutableArray<T> Some<T>(IEnumerable<T> items, double probability = 0.5) => [.. items.Where(_ => Chance(probability))];

    public ImmutableArray<T> Shuffle<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => _random.Next())];

    /// <summary>Returns the event names of the messages that were logged since the last call, separated by spaces.</summary>
    public string TakeLog()
    {
        var names = string.Join(' ', _events);
        _events.Clear();
        return names;
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        _events.Add(eventId.Name!);
        LastMessage = formatter(state, exception);
    }
}
