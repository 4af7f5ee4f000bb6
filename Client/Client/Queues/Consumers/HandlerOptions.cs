using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>How a handler processes the messages of a queue. Immutable. Use a <c>with</c> expression to change an option.</summary>
public sealed record HandlerOptions
{
    private OptionValue<int> _prefetch;

    /// <summary>The defaults.</summary>
    public static HandlerOptions Default { get; } = new();

    /// <summary>The number of messages, or of batches, that are handled at the same time, 1 to 1,024.</summary>
    public int Concurrency { get; init; } = 1;

    /// <summary>
    /// A fixed number of further messages that are leased and wait in this process, 0 to 1,024. Unless you set it, the consumer chooses
    /// the number from the speed of its handlers, and this property reads as 8.
    /// </summary>
    /// <remarks>
    /// With a fixed number, the prefetched messages go back to the queue only if all handlers are busy and none returns for
    /// <see cref="Visibility"/>, and the messages of a group are leased one at a time.
    /// </remarks>
    public int Prefetch
    {
        get => _prefetch.Read(this, PrefetchWindow.UnreturnableMax);
        init => _prefetch.Write(this, PrefetchWindow.UnreturnableMax, value);
    }

    /// <inheritdoc cref="ConsumeOptions.Visibility"/>
    public TimeSpan Visibility { get; init; } = ConsumeOptions.Default.Visibility;

    /// <summary>
    /// The delay of a message after its first failed attempt. Each further failure doubles the delay. The delay is up to a quarter shorter
    /// at random, so that messages that failed together do not return together.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The upper limit of the growing retry delay, up to a year. If <see cref="RetryDelay"/> is longer, every retry waits for that time
    /// instead.
    /// </summary>
    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The types of exceptions that no retry can mend. If a handler throws one of them, or of a derived type, its message becomes a dead
    /// letter at once.
    /// </summary>
    public IReadOnlyList<Type> PermanentExceptions { get; init; } = [];

    /// <summary>
    /// How long a handler can take, from 10 ms to 30 days; null for no limit. At the timeout, the handler's token is cancelled, and the
    /// attempt fails if the handler throws. The handler then gets a grace period as long as the timeout, but at most 5 s. If it is still
    /// running after that, the attempt fails anyway, and the next handler starts while this one runs on.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>How long running handlers can go on when the consumer stops, up to one day. Then their tokens are cancelled.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Called on any thread for each error after which the consumer continues: a <see cref="MessageException"/>, a damaged message, or an
    /// outage. By default, each error goes to the logger of the node or the .NET host, or to standard error if there is no logger. If the
    /// callback throws, the consumer drains and ends with that exception.
    /// </summary>
    public Action<WetwareException>? OnError { get; init; }

    /// <summary>The prefetch that the user has set; null for a <see cref="PrefetchWindow"/>.</summary>
    internal int? FixedPrefetch => _prefetch.Given;

    /// <summary>The most messages that one handler takes at a time.</summary>
    internal int BatchSize { get; init; } = 1;

    internal ConsumerSettings Settings =>
        new(Concurrency * BatchSize, FixedPrefetch, Visibility, DrainTimeout) { Timeout = Timeout, HasBatches = BatchSize > 1 };

    /// <summary>When cancelled, stops the wait for running handlers before the drain timeout.</summary>
    internal CancellationToken DrainLimit { get; init; }

    /// <summary>Logs that a message has become a dead letter; null for the logger of the session.</summary>
    internal Action<WetwareException>? OnDead { get; init; }

    /// <summary>Called with the consumer when it starts.</summary>
    internal Action<Consumer>? Observe { get; init; }

    /// <summary>The delay after a failed attempt. Attempts are numbered from 1.</summary>
    internal TimeSpan DelayAfter(uint attempt)
    {
        var doubled = Math.ScaleB(RetryDelay.Ticks, (int)Math.Clamp(attempt, 1, 64) - 1);
        return new((long)(Math.Min(doubled, Math.Max(RetryDelay.Ticks, RetryDelayMax.Ticks)) * (1 - (Random.Shared.NextDouble() / 4))));
    }

    /// <exception cref="WetwareOptionsException">The message names the first invalid option.</exception>
    internal void Validate()
    {
        const int Most = QueueLimits.LeaseCountMax;
        var (day, year) = (TimeSpan.FromDays(1), TimeSpan.FromDays(365));
        var problem =
            Concurrency is < 1 or > Most ? $"Concurrency must be between 1 and {Most}"
            : Prefetch is < 0 or > Most ? $"Prefetch must be between 0 and {Most}"
            : RetryDelay < TimeSpan.Zero || RetryDelay > year ? "RetryDelay must be between zero and one year"
            : RetryDelayMax < TimeSpan.Zero || RetryDelayMax > year ? "RetryDelayMax must be between zero and one year"
            : DrainTimeout < TimeSpan.Zero || DrainTimeout > day ? "DrainTimeout must be between zero and one day"
            : Timeout is { TotalMilliseconds: < 10 } or { TotalDays: > 30 } ? "Timeout must be between 10 ms and 30 days, or null"
            : null;
        if (problem is not null)
        {
            throw new WetwareOptionsException(problem);
        }

        if (PermanentExceptions?.All(typeof(Exception).IsAssignableFrom) != true)
        {
            throw new WetwareOptionsException("PermanentExceptions must be a list of types that derive from Exception");
        }

        new ConsumeOptions { Visibility = Visibility }.Validate();
    }
}
