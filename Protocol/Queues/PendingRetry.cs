namespace Wetware.Protocol.Queues;

/// <summary>The last failed attempt of a message that gets another one. Queues record it from cluster level 9 on.</summary>
public sealed record PendingRetry
{
    /// <summary>Why the attempt failed; empty if the consumer gave no reason.</summary>
    public string Error { get; init; } = "";

    /// <inheritdoc cref="DeadLetter.StackTrace"/>
    public string StackTrace { get; init; } = "";

    /// <summary>When it failed, on the cluster's clock.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>When the message is ready again; null if that time has passed.</summary>
    public DateTimeOffset? Due { get; init; }
}
