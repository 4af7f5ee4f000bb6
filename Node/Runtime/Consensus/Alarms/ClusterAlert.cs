namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// One bit in the leader's heartbeats: some member or group has a trouble that every node should report. Only then do the nodes ask each
/// other, so a healthy cluster pays nothing. Safe for concurrent use.
/// </summary>
internal sealed class ClusterAlert
{
    public bool IsRaised { get; private set; }

    /// <summary>Whether the last survey of this node as the leader has found a trouble.</summary>
    public bool IsFound { get; set; }

    /// <summary>Whether the last heartbeat had the bit.</summary>
    public bool IsHeard { get; set; }

    /// <summary>Called on the loop when it is raised.</summary>
    public event Action? Raised;

    /// <param name="isLeader">Whether this member leads.</param>
    /// <param name="isKnown">Whether it knows of a trouble without a survey.</param>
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
