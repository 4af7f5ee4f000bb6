namespace Wetware.Bench.Embedding;

/// <summary>How the callers in a <see cref="PublishingHost"/> publish.</summary>
internal enum HostedCall
{
    /// <summary>Bytes, one message for each call.</summary>
    Plain,

    /// <summary>Bytes, with <c>PublishBatchAsync</c>.</summary>
    Batch,

    /// <summary>An order as JSON, in a recorded span of its own, whose context goes into the message's headers.</summary>
    TypedAndTraced,
}
