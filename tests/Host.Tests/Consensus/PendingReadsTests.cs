using Wetware.Core;
using Wetware.Host.Consensus.Reads;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

/// <summary>Which answers of a leader confirm which reads.</summary>
public sealed class PendingReadsTests
{
    private const long RetryMilliseconds = 1000;

    // Found by 'fuzz raft --world Witness': the leader's answer arrived after a restart, and gave an old index to the new process's first
    // read.
    [Fact]
    public void An_answer_to_an_earlier_run_of_the_node_is_ignored()
    {
        var (before, now) = (Ask(readsFrom: 7_000), Ask(readsFrom: 42));
        now.Reads.Confirm([new ReadState(new LogIndex(1), before.Read.Number)]);
        Assert.Equal(LogIndex.Zero, now.Read.Index);
        now.Reads.Confirm([new ReadState(new LogIndex(2), now.Read.Number)]);
        Assert.Equal(new LogIndex(2), now.Read.Index);
    }

    [Fact]
    public void An_answer_to_a_request_before_the_last_retry_is_ignored()
    {
        var (reads, read, _) = Ask(readsFrom: 0);
        var first = read.Number;
        reads.Tick(RetryMilliseconds);
        reads.Confirm([new ReadState(new LogIndex(1), first)]);
        Assert.Equal(LogIndex.Zero, read.Index);
        reads.Confirm([new ReadState(new LogIndex(1), read.Number)]);
        reads.Applied(new LogIndex(1));
        Assert.True(read.Done.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_read_without_a_leader_is_asked_again_once_there_is_one()
    {
        var (reads, read, node) = Ask(readsFrom: 0);
        reads.Tick(now: 1);
        Assert.Equal(1UL, read.Number);
        _ = node.Step(
            new Message
            {
                Type = MessageType.MsgHeartbeat,
                From = new(2),
                To = new(1),
                Term = new(2),
            }
        );
        reads.Tick(now: 2);
        reads.Tick(now: 3);
        Assert.Equal(2UL, read.Number);
    }

    private static (PendingReads Reads, LinearizableRead Read, RawNode Node) Ask(ulong readsFrom)
    {
        var logs = new MemoryLogs();
        var snapshot = new Snapshot(
            new SnapshotMetadata(new LogIndex(1), new Term(1), ConfState.OfVoters(new NodeId(1), new NodeId(2))),
            default
        );
        var node = new RawNode(
            new RaftConfig
            {
                Id = new NodeId(1),
                Storage = logs.Begin(new GroupId(1), snapshot),
                Seed = 1,
                Applied = new LogIndex(1),
            }
        );
        var (reads, read) = (new PendingReads(node, RetryMilliseconds, readsFrom), new LinearizableRead(deadline: long.MaxValue));
        reads.Ask(read, now: 0);
        return (reads, read, node);
    }
}
