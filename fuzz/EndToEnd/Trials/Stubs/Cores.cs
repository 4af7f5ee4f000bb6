using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>Puts a Raft core into a state, without its peers.</summary>
internal static class Cores
{
    public static RawNode Create(ConfState members, ulong applied = 100, int self = 1)
    {
        var storage = new MemoryStorage();
        if (applied > 0)
        {
            storage.Install(new(new(new(applied), new(1), members), default));
            storage.SetHardState(new(new(1), default, new(applied)));
        }

        return new(
            new()
            {
                Id = Id(self),
                Storage = storage,
                Seed = 1,
                Applied = new(applied),
                AsyncStorageWrites = true,
            }
        );
    }

    public static void Depose(this RawNode node, int leader = 0) =>
        node.Core.BecomeFollower(new(node.HardState.Term.Value + 1), Id(leader));

    public static void Elect(this RawNode node)
    {
        node.Depose();
        node.Core.BecomeCandidate();
        node.Core.BecomeLeader();
    }

    public static Ready TakeReady(this RawNode node)
    {
        var ready = new Ready();
        node.Ready(ready);
        return ready;
    }
}
