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

    /// <summary>
    /// The callers publish, while further clients lease and ack, one for each publishing client. A round ends with the last ack.
    /// </summary>
    EndToEnd,

    /// <summary>Each caller puts and gets a key of its own, through a connection to a follower.</summary>
    Keys,
}
