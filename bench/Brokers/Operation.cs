namespace Wetware.Bench.Brokers;

/// <summary>What the callers of a load do.</summary>
internal enum Operation
{
    Publish,

    /// <summary>Each call publishes <see cref="Load.BatchMessages"/> messages.</summary>
    Batch,

    /// <inheritdoc cref="IRequestClient.PublishTracedAsync"/>
    TracedPublish,

    /// <inheritdoc cref="IRequestClient.OpenAndPublishAsync"/>
    OpenAndPublish,

    /// <summary>The callers publish, while the same number of other clients lease and ack. A round ends with the last ack.</summary>
    EndToEnd,

    /// <summary>Each puts and gets a key of its own, at a follower.</summary>
    Keys,
}
