namespace Wetware.Membership.Gossip;

/// <summary>
/// The time at which this node last had evidence that each member is alive: a frame (gossip packet) from the member, or a report from
/// another member that heard from it. A member's "tail" is the last 64 bits of its peer id.
/// </summary>
internal sealed class Contacts
{
    private readonly Dictionary<ulong, ulong> _heardAt = [];

    /// <summary>The time of the last frame from any member.</summary>
    internal ulong LastFrame { get; private set; }

    /// <summary>Records a frame from a member.</summary>
    internal void Hear(ulong tail, ulong now)
    {
        LastFrame = Math.Max(LastFrame, now);
        Vouched(tail, now);
    }

    /// <summary>Records indirect evidence: another member heard from <c>tail</c> at the given time.</summary>
    internal void Vouched(ulong tail, ulong at)
    {
        if (!_heardAt.TryGetValue(tail, out var before) || before < at)
        {
            _heardAt[tail] = at;
        }
    }

    /// <summary>Whether there was evidence of a member after a given time.</summary>
    internal bool HeardAfter(ulong tail, ulong moment) => _heardAt.TryGetValue(tail, out var at) && at > moment;

    /// <summary>The time since the last evidence in milliseconds; <c>ulong.MaxValue</c> if there was none.</summary>
    internal ulong Age(ulong tail, ulong now) => _heardAt.TryGetValue(tail, out var at) ? now - Math.Min(at, now) : ulong.MaxValue;

    /// <summary>
    /// Whether, after a given time, this node has received a frame and has had evidence that a member other than <paramref name="tail"/> is
    /// alive.
    /// </summary>
    internal bool AnyOtherAfter(ulong tail, ulong moment)
    {
        if (LastFrame <= moment)
        {
            return false;
        }

        foreach (var (other, at) in _heardAt)
        {
            if (other != tail && at > moment)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Resets the time of the last frame after this process was paused, so that the pause does not count as silence of the other members.
    /// </summary>
    internal void Excuse(ulong now) => LastFrame = now;

    internal void Forget(ulong tail) => _heardAt.Remove(tail);
}
