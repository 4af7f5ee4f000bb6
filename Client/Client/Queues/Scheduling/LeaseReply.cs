using Wetware.Protocol.Queues;

namespace Wetware.Client.Scheduling;

/// <summary>The answer to a <see cref="LeaseRequest"/>.</summary>
/// <param name="Count">The number of its messages.</param>
/// <param name="Hint">What it has left in the queue.</param>
/// <param name="HasSuspects">Whether its messages are suspects.</param>
/// <param name="Fitting">About how many messages of their size fit into one reply.</param>
/// <param name="Latency">The time from the command to its messages.</param>
internal readonly record struct LeaseReply(int Count, LeaseHint Hint, bool HasSuspects, int Fitting, TimeSpan Latency)
{
    /// <summary>Whether the queue limits its concurrency or its rate. A reply without messages does not tell.</summary>
    public bool IsLimited { get; init; }

    /// <summary>Whether those limits are far away.</summary>
    public bool IsFar { get; init; }
}
