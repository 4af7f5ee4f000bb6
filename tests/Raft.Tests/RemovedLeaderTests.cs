using Wetware.Core;

namespace Wetware.Raft.Tests;

public sealed class RemovedLeaderTests
{
    [Fact]
    public void A_removed_leader_asks_the_only_voter_before_it_answers_a_read()
    {
        var (storage, ready) = (new MemoryStorage(), new Ready());
        storage.Install(new(new(new(1), new(1), ConfState.OfVoters(new NodeId(1))), default));
        storage.SetHardState(new(new(1), default, new(1)));
        var raft = new RawNode(
            new()
            {
                Id = new(1),
                Storage = storage,
                Seed = 1,
                StepDownOnRemoval = false,
            }
        );
        for (raft.Campaign(); raft.HasReady; raft.Advance())
        {
            raft.Ready(ready);
            storage.Append(ready.Entries.Span);
        }

        Assert.Null(raft.ApplyConfChange(new ConfChangeV2(default, [new(ConfChangeType.AddNode, new(2))], default)));
        Assert.Null(raft.ApplyConfChange(new ConfChangeV2(default, [new(ConfChangeType.RemoveNode, new(1))], default)));

        raft.ReadIndex(1);
        raft.Ready(ready);

        Assert.Empty(ready.ReadStates.ToArray());
    }
}
