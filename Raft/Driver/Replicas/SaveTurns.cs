using Wetware.Core;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>Lets the members of a group take their snapshots one after another, so that the others go on answering.</summary>
/// <remarks>
/// All members apply the same commands, so their snapshots are due at the same entry. Each announces that, and listens for one round of
/// greetings. The one with the oldest snapshot begins, or of equals the one with the lowest id. A silent member holds nobody up. Lost
/// greetings can make two members save at once, which costs only time.
/// </remarks>
internal sealed class SaveTurns(NodeId self, Peers peers)
{
    private long _waitsSince;

    /// <summary>Tells the peers at once if the stage has changed.</summary>
    public void Enter(SaveStage stage, LogIndex saved)
    {
        var hasChanged = stage != peers.Own.Save;
        peers.Own = peers.Own with { Save = stage, Saved = saved };
        if (hasChanged)
        {
            _waitsSince = peers.Ticks;
            peers.GreetAll();
        }
    }

    /// <summary>Whether this member, which waits, may begin.</summary>
    public bool IsOwnTurn()
    {
        foreach (var (id, _) in peers.Roster.Seats)
        {
            if (id == self || peers.StandingOf(id) is not { } other)
            {
                continue;
            }

            if (peers.Ticks - _waitsSince < DriverLimits.RetryTicks || other.Save == SaveStage.Running)
            {
                return false;
            }

            if (other.Save == SaveStage.Waiting && (other.Saved, id).CompareTo((peers.Own.Saved, self)) < 0)
            {
                return false;
            }
        }

        return true;
    }
}
