using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Reads;

/// <summary>
/// The linearizable reads that wait until the leader returns their read index, and until that index has been applied here. Owned by the
/// Raft loop.
/// </summary>
/// <param name="node">The Raft core that is asked.</param>
/// <param name="retryMilliseconds">The time after which to ask again, because an answer may never arrive.</param>
/// <param name="from">
/// The initial value of the counter that numbers the requests. No number of an earlier run of this node may be reused, because its answers
/// may still arrive.
/// </param>
internal sealed class PendingReads(RawNode node, long retryMilliseconds, ulong from)
{
    private readonly List<PendingRead> _waiting = [];
    private ulong _number = from;

    public void Ask(PendingRead read, long now)
    {
        _waiting.Add(read);
        Send(read, now);
    }

    /// <summary>Assigns the read indexes that the leader has returned to the pending reads, matching them by request number.</summary>
    public void Confirm(ReadOnlySpan<ReadState> states)
    {
        foreach (var state in states)
        {
            foreach (var read in _waiting)
            {
                if (read.Index == LogIndex.Zero && read.Number == state.Context)
                {
                    read.Index = state.Index;
                }
            }
        }
    }

    public void Applied(LogIndex applied)
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            var read = _waiting[i];
            if (read.Index != LogIndex.Zero && read.Index <= applied)
            {
                // The read is removed only afterwards. If its action throws, the Raft loop ends, and must still find the read to fail it.
                read.Complete();
                _waiting.RemoveAt(i);
            }
        }
    }

    public void Tick(long now)
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            var read = _waiting[i];
            if (read.Deadline <= now)
            {
                _waiting.RemoveAt(i);
                read.Fail(
                    new WetwareException(
                        FailureReason.Unavailable,
                        read.Index == LogIndex.Zero
                            ? "there is no majority: no leader confirmed in time that this node is up to date"
                            : "this node has not stored and applied the latest entries in time"
                    )
                );
            }
            else if (read.Index == LogIndex.Zero && (read.AskAgain <= now || read.Leader != node.SoftState.Leader))
            {
                Send(read, now);
            }
        }
    }

    public void FailAll(string reason)
    {
        _waiting.ForEach(read => read.Fail(new WetwareException(FailureReason.Unavailable, reason)));
        _waiting.Clear();
    }

    private void Send(PendingRead read, long now)
    {
        read.Number = unchecked(++_number);
        read.AskAgain = now + retryMilliseconds;
        read.Leader = node.SoftState.Leader;
        node.ReadIndex(read.Number);
    }
}
