using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>How messages are leased from a queue. Immutable. Use a <c>with</c> expression to change an option.</summary>
public sealed record ConsumeOptions
{
    private OptionValue<int> _prefetch;

    /// <summary>The defaults.</summary>
    public static ConsumeOptions Default { get; } = new();

    /// <summary>
    /// The duration of a lease, from 100 ms to one day. The lease is renewed each time a third of this duration has passed. If a consumer
    /// stops, other consumers receive its messages after at most this time.
    /// </summary>
    public TimeSpan Visibility { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of messages that are leased at the same time, 1 to 1,024. Messages that the consumer has not yet received wait in this
    /// process. Unless you set it, the consumer chooses the number from the speed of your loop, and this property reads as 8.
    /// With a fixed number, the messages of a group are leased one at a time.
    /// </summary>
    public int Prefetch
    {
        get => _prefetch.Read(this, PrefetchWindow.UnreturnableMax);
        init => _prefetch.Write(this, PrefetchWindow.UnreturnableMax, value);
    }

    /// <summary>
    /// Called for each leased message that is damaged on all members, with an error that names its queue and offset. The consumer skips it,
    /// and its lease expires like that of a failed attempt. If the callback throws, the sequence ends with its exception.
    /// </summary>
    public Action<WetwareException>? OnDamaged { get; init; }

    /// <summary>
    /// Called for each message that the consumer skips, and on any thread for each failed ack of <see cref="Lease.Complete"/>. For such an
    /// ack, or a payload that is not a valid value, the argument is a <see cref="MessageException"/>. A damaged message is reported here too, unless <see cref="OnDamaged"/> is set. By default, each
    /// error goes to the logger of the node or the .NET host, or to standard error if there is no logger. If the callback throws, the
    /// sequence ends with its exception.
    /// </summary>
    public Action<WetwareException>? OnError { get; init; }

    /// <summary>
    /// Returns how many more messages the consumer will take. It is called before each lease, so that no surplus is leased. Null for no
    /// limit.
    /// </summary>
    internal Func<ulong>? Wanted { get; init; }

    /// <inheritdoc cref="HandlerOptions.FixedPrefetch"/>
    internal int? FixedPrefetch => _prefetch.Given;

    internal ConsumerSettings Settings => new(Concurrency: 1, FixedPrefetch, Visibility, ConsumerLimits.LastLeaseMax) { IsLoop = true };

    /// <exception cref="WetwareOptionsException">The message names the first invalid option.</exception>
    internal void Validate()
    {
        if (Visibility < TimeSpan.FromMilliseconds(100) || Visibility > TimeSpan.FromDays(1))
        {
            throw new WetwareOptionsException("Visibility must be between 100 ms and one day");
        }

        if (Prefetch is < 1 or > QueueLimits.LeaseCountMax)
        {
            throw new WetwareOptionsException($"Prefetch must be between 1 and {QueueLimits.LeaseCountMax}");
        }
    }
}
