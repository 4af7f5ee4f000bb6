namespace Wetware.Bench.Brokers;

/// <summary>A client that takes messages from the queue.</summary>
internal interface IConsumer
{
    /// <summary>The maximum number of unacked messages that a consumer holds.</summary>
    const ushort Prefetch = 256;

    /// <summary>Acks each message individually and calls <c>acked</c> for it, until the token is cancelled.</summary>
    Task ConsumeAsync(Action acked, CancellationToken stop);
}
