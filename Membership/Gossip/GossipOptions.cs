using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip;

/// <summary>
/// The times and sizes of the membership protocol. All members of a cluster should use the same values. Times are in milliseconds. A view
/// is a node's list of live members, and a record is a member's signed description of itself.
/// </summary>
public sealed record GossipOptions
{
    /// <summary>The default values.</summary>
    public static GossipOptions Default { get; } = new();

    /// <summary>The interval of ticks. It limits the precision of all other times.</summary>
    public int TickMs { get; init; } = 50;

    /// <summary>
    /// The number of hash rings on which all members are placed. Each member has this many observers, which probe it, and up to twice as
    /// many neighbours, to which it forwards new records.
    /// </summary>
    internal int Rings { get; init; } = 3;

    /// <summary>
    /// The interval at which a member probes one of its subjects, the members that it observes. It probes them in turn.
    /// </summary>
    public int ProbeMs { get; init; } = 667;

    /// <summary>
    /// One probe in this many goes to a random member instead of an observed one, so that a member is probed even if the nodes' views
    /// differ so much that none takes itself for its observer.
    /// </summary>
    internal int RandomProbeEvery { get; init; } = 12;

    /// <summary>A member that does not answer a probe for this long is suspected.</summary>
    public int AckMs { get; init; } = 350;

    /// <summary>The interval at which a suspected member is probed, directly and through others.</summary>
    internal int DoubtProbeMs { get; init; } = 250;

    /// <summary>The number of members through which a suspected member is probed each time.</summary>
    internal int DoubtRelays { get; init; } = 2;

    /// <summary>How long after an unanswered probe was sent an observer reports its suspicion to the member's other observers.</summary>
    internal int AlertMs { get; init; } = 700;

    /// <summary>After a suspicion has lasted this long, the member is declared dead if all its observers suspect it.</summary>
    internal int UnanimousMs { get; init; } = 1_800;

    /// <summary>After a suspicion has lasted this long, the member is declared dead if at least two of its observers suspect it.</summary>
    internal int MajorityMs { get; init; } = 2_400;

    /// <summary>
    /// After a suspicion has lasted this long, the member is declared dead even if only one observer suspects it. Any report that the
    /// member is alive ends the suspicion.
    /// </summary>
    internal int AloneMs { get; init; } = 6_000;

    /// <summary>When a comparison of views reports a death, the member is probed for this long before the report is accepted.</summary>
    internal int VerifyMs { get; init; } = 1_500;

    /// <summary>
    /// A gap between ticks of at least this means that this process was paused. Its unanswered probes are then dropped, and its suspicions
    /// start again.
    /// </summary>
    internal int PauseMs { get; init; } = 500;

    /// <summary>
    /// A node reports no suspicion until it has run for this long, because nodes that start at the same time are all busy and late. Time in
    /// which it did not run does not count.
    /// </summary>
    internal int WitnessMs { get; init; } = 5_000;

    /// <summary>
    /// A node that has received no packet from any other member for this long reports no suspicion, because it may be disconnected itself.
    /// </summary>
    internal int ContactMs { get; init; } = 1_500;

    /// <summary>
    /// How long a node that has received only the id of a new record or pub/sub message waits for the content before it requests it.
    /// </summary>
    internal int GraftMs { get; init; } = 100;

    /// <summary>
    /// How long a node delays the announcement of a new record's id, because the record itself may arrive by another link.
    /// </summary>
    internal int LazyMs { get; init; } = 50;

    /// <summary>Differing views are compared in detail once this node's view has not changed for this long.</summary>
    internal int SettleMs { get; init; } = 1_000;

    /// <summary>The shortest interval between two comparisons of differing views.</summary>
    internal int SyncMs { get; init; } = 1_000;

    /// <summary>
    /// A node counts as young for this long after its record was signed. A young node compares views ten times as often, and adds its own
    /// record to its probes of members that it has not heard from since.
    /// </summary>
    internal int YoungMs { get; init; } = 5_000;

    /// <summary>The longest interval between two comparisons of differing views, even if this node's view keeps changing.</summary>
    internal int SyncAnywayMs { get; init; } = 8_000;

    /// <summary>
    /// How long a dead member is remembered. In this time, its old records are rejected, and the node tries to contact it.
    /// </summary>
    internal int TombstoneMs { get; init; } = 600_000;

    /// <summary>How many dead members are remembered.</summary>
    internal int TombstonesMax { get; init; } = 4_096;

    /// <summary>The initial interval at which the node tries to contact dead members. It grows with time.</summary>
    internal int SeekMs { get; init; } = 2_000;

    /// <summary>
    /// The interval at which a node that knows no other member contacts its seeds (addresses that were configured or discovered). The
    /// interval doubles up to <see cref="SeedMsMax"/>.
    /// </summary>
    internal int SeedMs { get; init; } = 250;

    /// <summary>
    /// The interval at which a node contacts a seed that is not in its view. The node never stops doing so, so that the parts of a
    /// partitioned cluster find each other.
    /// </summary>
    internal int SeedMsMax { get; init; } = 15_000;

    /// <summary>The number of records in a page of a view, which a joining node downloads page by page.</summary>
    internal int PageRecords { get; init; } = 64;

    /// <summary>
    /// A frame (gossip packet) ends at about this size in bytes, so that it fits in a datagram. Pages of a view are longer.
    /// </summary>
    public int FrameBytes { get; init; } = 1_200;

    /// <summary>
    /// How long a session key (a temporary key for encrypting frames) is used, in milliseconds. The previous key is kept for one more
    /// period and then destroyed, for forward secrecy.
    /// </summary>
    internal int SessionKeyMs { get; init; } = 3_600_000;

    /// <summary>
    /// The options of peer sampling, by which a node keeps a random sample of all peers to contact after a partition or restart.
    /// </summary>
    internal PexOptions Pex { get; init; } = PexOptions.Default;

    /// <summary>Checks the values.</summary>
    /// <exception cref="MembershipException">A value is out of range, or two values contradict each other.</exception>
    public void Validate()
    {
        Require(TickMs is > 0 and <= 250, "TickMs must be from 1 to 250");
        Require(Rings is > 0 and <= 8, "Rings must be from 1 to 8");
        Require(ProbeMs >= TickMs && AckMs >= TickMs, "ProbeMs and AckMs must be at least TickMs");
        Require(AckMs < AlertMs && AlertMs < UnanimousMs, "AckMs < AlertMs < UnanimousMs must hold");
        Require(UnanimousMs <= MajorityMs && MajorityMs <= AloneMs, "UnanimousMs <= MajorityMs <= AloneMs must hold");
        Require(PauseMs > 2 * TickMs, "PauseMs must be more than two ticks");
        Require(PageRecords is > 0 and <= 256, "PageRecords must be from 1 to 256");
        Pex.Validate();
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new MembershipException(message);
        }
    }
}
