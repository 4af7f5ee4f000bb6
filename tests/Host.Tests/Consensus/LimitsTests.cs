using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Protocol.Queues;
using Wetware.Raft.Log;
using ConsensusLimits = Wetware.Host.Consensus.Limits;
using RaftLimits = Wetware.Raft.Limits;

namespace Wetware.Host.Tests.Consensus;

/// <summary>Limits of different parts that must fit together.</summary>
public class LimitsTests
{
    private const int Surroundings = 1 << 10;

    [Fact]
    public void The_largest_command_fits_all_other_limits()
    {
        const long entry = ConsensusLimits.CommandBytesMax + EntryHeader.Bytes;
        Assert.Equal(QueueLimits.CommandBytesMax, ConsensusLimits.CommandBytesMax);
        Assert.True(entry + Surroundings < LogLimits.SegmentBytesDefault / 2, "a segment of the log");
        Assert.True(entry + Surroundings < ConsensusLimits.PeerBytesMax, "what waits for a peer");
        Assert.True(entry + Surroundings < Rpc.Limits.FrameBytesMax, "a message between nodes");
        Assert.True(entry + Surroundings < Rpc.Limits.InboundCallBytesMax, "what a node takes in of one peer");
        Assert.True(entry < RaftLimits.InflightBytesDefault, "the entries in flight to a follower");
        Assert.True(entry < RaftLimits.UncommittedBytesDefault, "what a leader takes on");
    }

    [Fact]
    public void The_largest_replies_to_forwarded_commands_fit_in_a_message() =>
        Assert.True(ConsensusLimits.ForwardedCommandsMax * (QueueLimits.ReplyBytesMax + Surroundings) < Rpc.Limits.FrameBytesMax);

    [Fact]
    public void A_member_finds_the_log_behind_the_largest_state()
    {
        const long state = QueueLimits.PayloadBytesTotalMax + (QueueLimits.MessagesMax * 64L) + (QueueLimits.KeysMax * 16L);
        Assert.True(LogLimits.SnapshotChunkBytes < Rpc.Limits.FrameBytesMax, "a piece of it is a message");
        var policy = new SnapshotPolicy(WetwareOptions.Default.SnapshotEntries, ConsensusLimits.LogBytesBeforeSnapshot);
        Assert.True(policy.Keep(state).NeededBytes >= state, "as much as is written while it is sent");
    }

    [Fact]
    public void What_a_member_gets_while_it_catches_up_fits_in_its_queue() =>
        Assert.True(ConsensusLimits.InflightBytesMax + ConsensusLimits.CommandBytesMax + (1 << 20) < ConsensusLimits.PeerBytesMax);

    [Fact]
    public void A_turn_is_short()
    {
        Assert.True(ConsensusLimits.TurnEffortBytes <= ConsensusLimits.CommandBytesMax, "one command may be more, and is a turn by itself");
        Assert.True(ConsensusLimits.TurnEffortBytes >= (long)ConsensusLimits.ApplyingBytesMax, "the output of a core in one turn");
        Assert.True(ConsensusLimits.LogMoveBytesMax < LogLimits.SegmentBytesDefault);
    }
}
