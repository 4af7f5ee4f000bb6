namespace Wetware.Membership.Gossip;

/// <summary>A suspicion, as in SWIM: the state of a member that missed a probe and may be dead.</summary>
internal sealed class Doubt
{
    /// <summary>The sequence number of the suspected member's signed record of itself. A newer record ends the suspicion.</summary>
    internal ulong Seq { get; private set; }

    /// <summary>
    /// When the suspicion began, in milliseconds: when the unanswered probe was sent, or when another member's report arrived. It is reset
    /// after this process was paused. Later evidence that the member is alive ends the suspicion.
    /// </summary>
    internal ulong Since { get; set; }

    /// <summary>The milliseconds after <c>Since</c> in which this node did not run and so could not receive anything.</summary>
    internal ulong MissedMs { get; set; }

    /// <summary>
    /// Whether another member reported the death. Then the observers do not vote: this node probes the member for a while, and declares it
    /// dead if it does not answer.
    /// </summary>
    internal bool IsHearsay { get; set; }

    internal ulong NextProbeAt { get; set; }

    internal ulong NextAlertAt { get; set; }

    /// <summary>The other observers (members assigned to probe this member) that could not reach it either.</summary>
    internal List<ulong> Votes { get; } = [];

    /// <summary>Makes this object a new suspicion.</summary>
    internal void Begin(ulong seq, ulong since, ulong alertAt)
    {
        (Seq, Since, NextAlertAt) = (seq, since, alertAt);
        (MissedMs, NextProbeAt, IsHearsay) = (0, 0, false);
        Votes.Clear();
    }

    /// <summary>How long this node has waited for the member, in milliseconds.</summary>
    internal ulong Age(ulong now) => now - Math.Min(now, Since + MissedMs);
}
