using System.Runtime.CompilerServices;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Frontier;

/// <summary>
/// The replicated state of a lane, which is a sub-queue with its own rate limit. The lane's other fields are computed from its messages.
/// </summary>
internal struct LaneRecord
{
    /// <summary>
    /// The index in <see cref="Counts"/> of the number of held messages: the lane's last packed messages, which wait for the crawl's next
    /// round. That round begins when only held messages are left in the queue.
    /// </summary>
    public const int Held = QueueLimits.LaneCounters - 1;

    /// <summary>The message group that identifies the lane: all messages with this group go to it.</summary>
    public ulong Group;

    /// <summary>The first bytes of the lane's first dedupe key, as a name for people. The array never changes.</summary>
    public byte[] Label;
    public ulong Accepted;

    /// <summary>The earliest time of the lane's next lease, in milliseconds on the replicated clock.</summary>
    public ulong RestsUntil;

    /// <summary>The sequence number of the lane's last lease, counted over the whole queue; 0 if it had none.</summary>
    public ulong LeaseSequence;
    public uint LeasesMax;
    public uint Delay;
    public Counters Counts;

    public readonly ulong Hash(int number)
    {
        var hash = StateHash.Mix(StateHash.Mix(Group, (ulong)number) ^ Accepted, RestsUntil);
        hash = StateHash.Mix(StateHash.Mix(hash ^ LeaseSequence, ((ulong)LeasesMax << 32) | Delay), StateHash.Of(Label));
        foreach (var count in Counts)
        {
            hash = StateHash.Mix(hash, count);
        }

        return hash;
    }

    [InlineArray(QueueLimits.LaneCounters)]
    internal struct Counters
    {
        private ulong _first;
    }
}
