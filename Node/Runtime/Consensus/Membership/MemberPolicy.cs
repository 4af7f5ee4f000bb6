namespace Wetware.Host.Consensus.Membership;

/// <summary>The rules for replacing members.</summary>
/// <param name="DeadTicks">The number of silent ticks after which a member counts as dead and a learner replaces it.</param>
/// <param name="GoneTicks">
/// The number of silent ticks after which a member is replaced by a new one with the same peer id or addresses, which is the same host with
/// another disk.
/// </param>
/// <param name="ZoneOf">Returns a member's zone (a set of nodes that can fail together); empty if the zone is unknown.</param>
internal sealed record MemberPolicy(int DeadTicks, int GoneTicks, Func<MemberInfo, string> ZoneOf)
{
    /// <summary>
    /// The defaults for ticks of 50 ms: <c>DeadTicks</c> is five minutes, <c>GoneTicks</c> is two seconds, and no member has a known zone.
    /// </summary>
    public static MemberPolicy Default { get; } = new(6_000, 40, static _ => "");
}
