namespace Wetware.Bench.Brokers;

/// <summary>A client that takes messages from the queue.</summary>
internal interface IConsumer
{
    /// <summary>Messages that it can have without an ack.</summary>
    const ushort Prefetch = 256;

    /// <summary>Acks each message by itself, and reports that, until the token is cancelled.</summary>
    Task ConsumeAsync(Action acked, CancellationToken stop);
}
