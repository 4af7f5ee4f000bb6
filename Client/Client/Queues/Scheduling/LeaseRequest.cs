using Wetware.Protocol.Queues;

namespace Wetware.Client.Scheduling;

/// <summary>A lease command that a <see cref="ConsumerCore"/> has ordered.</summary>
/// <param name="Partition">The number of its partition.</param>
/// <param name="Channel">Below <see cref="ConsumerLimits.LeasesInFlightMax"/>, and unique among the partition's commands in flight.</param>
/// <param name="Count">The most messages to lease.</param>
/// <param name="Sharing">What else the consumer holds.</param>
internal readonly record struct LeaseRequest(int Partition, int Channel, int Count, LeaseSharing Sharing)
{
    /// <inheritdoc cref="QueueCommand.MayWait"/>
    public bool MayWait { get; init; }

    /// <inheritdoc cref="QueueCommand.RunLength"/>
    public int RunLength { get; init; }
}
