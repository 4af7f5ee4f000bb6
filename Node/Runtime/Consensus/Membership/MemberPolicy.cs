namespace Wetware.Host.Consensus.Membership;

/// <summary>The rules for replacing members.</summary>
/// <param name="DeadTicks">The number of silent ticks after which a member counts as dead and a learner replaces it.</param>
/// <param name="GoneTicks">
/// The number of silent ticks after which a member is replaced by a new one with the same peer id or addresses, which is the same host with
/// another disk.
/// </param>
/// <param name="ZoneOf">Returns the zone of a member, whose nodes can fail together; empty if it is unknown.</param>
internal sealed record MemberPolicy(int DeadTicks, int GoneTicks, Func<MemberInfo, string> ZoneOf)
{
    /// <summary>The defaults for ticks of 50 ms: five minutes and two seconds, in a single zone.</summary>
    public static MemberPolicy Default { get; } = new(6_000, 40, static _ => "");
}
