using Wetware.Core;

namespace Wetware.Raft;

/// <summary>The configuration of a node. Times are in ticks, whose length the host (the code that drives the node) chooses.</summary>
public sealed record RaftConfig
{
    /// <summary>The id of this member. Neither zero nor one of the two highest numbers, which stand for local storage.</summary>
    public required NodeId Id { get; init; }

    /// <summary>The storage from which the node reads its log, hard state and snapshot.</summary>
    public required IRaftStorage Storage { get; init; }

    /// <summary>
    /// The seed of this node's random numbers, which spread election timeouts. The same seed and inputs give the same outputs.
    /// </summary>
    public required ulong Seed { get; init; }

    /// <summary>
    /// Ticks without a message from a leader before an election. Each node waits a random number from this to twice this, exclusive. Must
    /// be greater than <see cref="HeartbeatTicks"/>.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>Ticks between the leader's heartbeats. At least 1.</summary>
    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>
    /// Whether heartbeats are due at multiples of <see cref="HeartbeatTicks"/> since the start of the node, instead of since its election.
    /// Then all groups of a host that are ticked together send their heartbeats together.
    /// </summary>
    public bool AlignHeartbeats { get; init; }

    /// <summary>
    /// Whether followers skip the answer to an append that only carries a new commit index, unless they reject it. If such an append is
    /// lost, the next heartbeat repeats the index.
    /// </summary>
    public bool QuietCommits { get; init; }

    /// <summary>
    /// Whether a follower's request for a read index also counts as its confirmation that the leader still leads. If that follower and the
    /// leader are a quorum, the read needs no heartbeats.
    /// </summary>
    public bool ReadsConfirmLeader { get; init; }

    /// <summary>
    /// The last index that the state machine has applied; zero if it starts from the storage's snapshot. For a storage of your own, zero
    /// means the index before its <see cref="IRaftStorage.FirstIndex"/>.
    /// </summary>
    public LogIndex Applied { get; init; }

    /// <summary>
    /// Whether the host persists and applies in the background (see <see cref="Ready"/>), instead of calling <see cref="RawNode.Advance"/>.
    /// </summary>
    public bool AsyncStorageWrites { get; init; }

    /// <summary>The maximum size of the entries in one message, in bytes. With 0, each message has one entry.</summary>
    public ulong MessageBytesMax { get; init; } = Limits.MessageBytesDefault;

    /// <summary>
    /// The maximum size in bytes of the entries that were given to the host to apply and are not applied yet. 0 means
    /// <see cref="MessageBytesMax"/>.
    /// </summary>
    public ulong ApplyingBytesMax { get; init; }

    /// <summary>Payload bytes of uncommitted entries above which a leader drops proposals. 0 means no limit.</summary>
    public ulong UncommittedBytesMax { get; init; } = Limits.UncommittedBytesDefault;

    /// <summary>The maximum number of unanswered appends to one follower. Further ones wait.</summary>
    public int InflightMessagesMax { get; init; } = Limits.InflightMessagesDefault;

    /// <summary>The maximum payload bytes in flight to one follower; at least <see cref="MessageBytesMax"/>. 0 means no limit.</summary>
    public ulong InflightBytesMax { get; init; } = Limits.InflightBytesDefault;

    /// <summary>
    /// Whether a leader steps down if no quorum has been active for an election timeout, and voters ignore candidates while they hear from
    /// a leader (sections 6.2 and 4.2.3).
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>Whether a node asks for a pre-vote before it starts an election in a new term (Ongaro 2014, section 9.6).</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>How reads are made linearizable. <see cref="ReadMode.LeaseBased"/> requires <see cref="CheckQuorum"/>.</summary>
    public ReadMode ReadMode { get; init; } = ReadMode.Safe;

    /// <summary>
    /// The most ticks by which two members' clocks can drift apart during one election timeout. A leader's read lease is shortened by this
    /// much. Must be less than <see cref="ElectionTicks"/>.
    /// </summary>
    public int LeaseDriftTicks { get; init; } = 1;

    /// <summary>Whether a follower forwards proposals to the leader. Otherwise, it drops them.</summary>
    public bool ForwardProposals { get; init; } = true;

    /// <summary>
    /// Whether a leader replaces a proposed configuration change by an empty entry of type <c>Refused</c> if an earlier change is
    /// unapplied, or if the change does not fit the joint state (only a joint configuration can be left, and it allows no other change).
    /// Disable it only if another component checks changes and proposes them one at a time. An invalid change is rejected in any case when
    /// it is applied.
    /// </summary>
    public bool ValidateConfChanges { get; init; } = true;

    /// <summary>Whether a leader steps down when it is removed or becomes a learner.</summary>
    public bool StepDownOnRemoval { get; init; } = true;

    /// <summary>
    /// Whether this node steps down as leader, and does not campaign, while its storage has had pending writes for an election timeout
    /// without making any durable. Otherwise, a leader with a hung disk could stay in office. Requires <see cref="CheckQuorum"/>.
    /// A leader that is the only voter stays, because it can still answer reads.
    /// </summary>
    public bool StepDownOnStalledStorage { get; init; } = true;

    /// <summary>
    /// The highest index that this node may have acknowledged and whose entry its storage has lost, for example by corruption; zero if
    /// none. Until its log reaches that index again, the node does not vote or campaign, because its vote could elect a member that lacks
    /// those entries. <c>LostTermMax</c> allows some votes. The node asks the leader to send the lost entries again. With a
    /// <c>GroupLog</c> as its storage, the node finds this index itself.
    /// </summary>
    public LogIndex LostUpTo { get; init; }

    /// <summary>
    /// An upper bound for the terms of the entries up to <see cref="LostUpTo"/>; zero if it is unknown. If it is known, the node may still
    /// vote for a candidate whose log is at least as up to date as this node's log can have been before the loss. So one undamaged member
    /// can lead, and repair a damaged majority.
    /// </summary>
    public Term LostTermMax { get; init; }

    /// <summary>
    /// Whether a restarted member that finds no leader asks the other voters where their logs end, before it votes or campaigns. It then
    /// supports no log that is behind an answer. So it is safe to start the member with an older copy of its disk, as long as a member with
    /// the missing entries answers.
    /// </summary>
    public bool AsksAfterRestart { get; init; }

    /// <summary>
    /// Whether an election skips a random number of terms if a restarted member votes before every voter has told it where its log ends.
    /// That member's disk may be an older copy, and the next term may have had a leader already. Requires <see cref="AsksAfterRestart"/>
    /// and <see cref="PreVote"/>.
    /// </summary>
    public bool SkipsTerms { get; init; }

    /// <summary>
    /// Whether a member that is the only voter in its stored configuration does not campaign until <see cref="RawNode.LeadAlone"/> is
    /// called or it has followed a leader. Its disk may be a copy from before other voters joined.
    /// </summary>
    public bool WaitsAlone { get; init; }

    /// <summary>Where the member keeps evidence of old copies of disks; null if its host stores none. Requires <see cref="AsksAfterRestart"/>.</summary>
    internal Marks? Marks { get; init; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="RaftConfigException">A value is invalid, or two values contradict each other. The message names them.</exception>
    public void Validate()
    {
        Require(Storage is not null, "Storage must be given");
        Require(Id != NodeId.None && !LocalNodes.Contains(Id), "Id is reserved");
        Require(HeartbeatTicks >= 1, "HeartbeatTicks must be at least 1");
        Require(ElectionTicks > HeartbeatTicks, "ElectionTicks must be greater than HeartbeatTicks");
        Require(InflightMessagesMax >= 1, "InflightMessagesMax must be at least 1");
        Require(InflightBytesMax == 0 || InflightBytesMax >= MessageBytesMax, "InflightBytesMax must be at least MessageBytesMax");
        Require(ReadMode != ReadMode.LeaseBased || CheckQuorum, "leases need CheckQuorum");
        Require(LeaseDriftTicks >= 0 && LeaseDriftTicks < ElectionTicks, "LeaseDriftTicks must be less than ElectionTicks");
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new RaftConfigException(otherwise);
        }
    }
}
