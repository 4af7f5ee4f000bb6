namespace Wetware.Protocol.Queues;

/// <summary>
/// Where and why a message has used all its attempts. Queues record this from cluster level 2 on.
/// </summary>
/// <param name="Queue">The name of its source queue.</param>
/// <param name="Offset">Its offset there.</param>
/// <param name="Attempts">The number of attempts there.</param>
/// <param name="Error">Why the last attempt failed; empty if the consumer gave no reason.</param>
/// <param name="Time">When it became a dead letter, on the cluster's clock.</param>
public sealed record DeadLetter(string Queue, ulong Offset, uint Attempts, string Error, DateTimeOffset Time)
{
    /// <summary>The number of its message group, as in <see cref="QueueOperation.Group"/>; 0 for none.</summary>
    public ulong Group { get; init; }

    /// <summary>The type and the top frames of the exception and of each inner one; empty if they were not recorded.</summary>
    public string StackTrace { get; init; } = "";
}
