using Wetware.Core;

namespace Wetware.Host.Consensus.Reads;

/// <summary>A read that waits until this replica can answer it linearizably. Owned by the Raft loop.</summary>
internal abstract class PendingRead
{
    /// <summary>When to stop waiting, in milliseconds of the Raft loop's clock.</summary>
    public long Deadline { get; set; }

    /// <summary>When to request the read index again, on the Raft loop's clock, in case the request or its answer was lost.</summary>
    public long AskAgain { get; set; }

    /// <summary>The leader at the time of the last request for a read index. If the leader changes, the request is repeated.</summary>
    public NodeId Leader { get; set; }

    /// <summary>The sequence number of the last read-index request, by which its answer is matched.</summary>
    public ulong Number { get; set; }

    /// <summary>The read index, which this replica must apply before it answers; zero until the leader has sent it.</summary>
    public LogIndex Index { get; set; }

    /// <summary>
    /// Called on the Raft loop as soon as the replicated state is recent enough for this read. If it throws, <see cref="Fail"/> follows.
    /// </summary>
    public abstract void Complete();

    public abstract void Fail(Exception failure);
}
