namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// A bit in the leader's heartbeats which says that some member or group has a problem that every node should report. Nodes ask each other
/// for details only while it is set, so a healthy cluster pays nothing. Safe for concurrent use.
/// </summary>
internal sealed class ClusterAlert
{
    public bool IsRaised { get; private set; }

    /// <summary>On the leader: whether its last survey of the members has found a problem.</summary>
    public bool IsFound { get; set; }

    /// <summary>On a follower: whether the alert was set in the leader's last heartbeat.</summary>
    public bool IsHeard { get; set; }

    /// <summary>Raised on the Raft loop when <c>IsRaised</c> changes from false to true.</summary>
    public event Action? Raised;

    /// <summary>Updates the alert at a tick of the Raft loop.</summary>
    /// <param name="isLeader">Whether this member leads.</param>
    /// <param name="isKnown">Whether this node already knows of a problem, without asking the other members.</param>
    public void Tick(bool isLeader, bool isKnown)
    {
        var before = IsRaised;
        IsRaised = isKnown || (isLeader ? IsFound : IsHeard);
        if (IsRaised && !before)
        {
            Raised?.Invoke();
        }
    }
}
