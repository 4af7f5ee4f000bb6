using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Consensus;

namespace Wetware.Testing.Simulations;

/// <summary>
/// The rules of reads and leases (Ongaro 2014, section 6.4). A read needs an index of the leader's own term, and a quorum that has answered
/// heartbeats which were sent after the read began. With lease-based reads, earlier heartbeats suffice, as long as the voters that answered
/// them must still refuse to vote for another leader.
/// </summary>
internal sealed class ReadOracle(Simulation world) : RuleOracle
{
    private readonly Dictionary<Term, Leadership> _terms = [];

    // For each follower: the term and the end of the last lease that it has granted.
    private readonly Dictionary<NodeId, (Term Term, long Until)> _leases = [];

    // For each member: the highest term that it may enter in spite of a lease, because it learned of that term from a leadership transfer,
    // or from a message other than a request for its vote.
    private readonly Dictionary<NodeId, Term> _released = [];

    private long Now => world.Agenda.Now;

    /// <summary>
    /// How long a follower is certain not to vote after a heartbeat: the election timeout on the fastest clock, if its first tick comes at
    /// once. Zero without lease-based reads.
    /// </summary>
    private long LeaseMicros =>
        world.Options.ReadMode == ReadMode.LeaseBased
            ? (long)((SimulationOptions.ElectionTicks - 1) * SimulationOptions.TickMicros * (1 - world.Options.ClockDrift)) - 1000
            : 0;

    public override void Sent(SimMember member, in Message message)
    {
        switch (message.Type)
        {
            case MessageType.MsgHeartbeat:
                Of(message.Term).SentAt.TryAdd(message.Context, Now);
                Of(message.Term).SentAtTick.TryAdd(message.Context, member.Raft.Core.Ticks);
                break;
            case MessageType.MsgHeartbeatResp when LeaseMicros > 0:
                var lease = (message.Term, Of(message.Term).SentAt.GetValueOrDefault(message.Context) + LeaseMicros);
                _leases[member.Id] = lease.CompareTo(_leases.GetValueOrDefault(member.Id)) > 0 ? lease : _leases[member.Id];
                break;
            case MessageType.MsgTimeoutNow:
                Of(message.Term).TransferredAt ??= Now;
                break;
            case MessageType.MsgReadIndexResp:
                Of(message.Term).UsedAt[member.Raft.ConfState] = Now;
                break;
        }
    }

    public override void Received(SimMember member, in Message message)
    {
        if (message.Type == MessageType.MsgHeartbeatResp)
        {
            var answered = Of(message.Term).Answered;
            answered[message.From] = Math.Max(answered.GetValueOrDefault(message.From), message.Context);
        }
        else if (message.Type == MessageType.MsgReadIndex)
        {
            Of(new(message.Index.Value)).AskedAt[message.From] = Now;
        }

        var isRequest = message.Type is MessageType.MsgVote or MessageType.MsgPreVote && message.Context != Message.CampaignTransfer;
        var term = message.Type == MessageType.MsgTimeoutNow ? message.Term.Next : message.Term;
        if (LeaseMicros > 0 && !isRequest && term > _released.GetValueOrDefault(member.Id))
        {
            _released[member.Id] = term;
        }
    }

    public override void Turned(SimMember member, in MemberState before, in MemberState now)
    {
        if (
            now.Term > before.Term
            && before.Term > Term.Zero
            && _leases.TryGetValue(member.Id, out var lease)
            && now.Term > lease.Term
            && Now < lease.Until
            && _released.GetValueOrDefault(member.Id) <= lease.Term
        )
        {
            throw member.Oracle.Failure($"node {member.Id} takes part in an election while its lease of term {lease.Term} is valid");
        }

        if (before.Role == Role.Leader && now.Role != Role.Leader)
        {
            // A leader can still answer a read from its lease in the iteration of the Raft loop in which it steps down.
            Of(before.Term).UsedAt[before.Config] = Now;
        }

        if (before.Role == Role.Leader && before.Config != now.Config)
        {
            var usedAt = Of(before.Term).UsedAt;
            member.ConfigurationsSince(before.Applied).ForEach(config => usedAt[config] = Now);
        }

        if (now.Role == Role.Leader)
        {
            Leads(member, now);
            if (Reading.HasLease(member.Raft.Core))
            {
                HoldsLease(member, now);
            }
        }
    }

    public override void Read(SimMember member, LogIndex index, long askedAt)
    {
        if (member.Oracle.AppliedTermAt(index) is var term && term == Term.Zero)
        {
            return;
        }

        var led = Of(term);
        var since = led.TransferredAt < askedAt ? askedAt : askedAt - LeaseMicros;
        bool Confirms(NodeId voter) =>
            voter == led.Leader
            || led.SentAt.GetValueOrDefault(led.Answered.GetValueOrDefault(voter), long.MinValue) >= since
            || (voter == member.Id && led.AskedAt.GetValueOrDefault(voter, long.MinValue) >= askedAt);
        if (!led.UsedAt.Any(used => used.Value >= askedAt && IsQuorum(used.Key, Confirms)))
        {
            throw member.Oracle.Failure(
                $"node {member.Id} answers a read with {index} of term {term}, which no quorum has confirmed in time"
            );
        }
    }

    private void Leads(SimMember member, in MemberState now)
    {
        var led = Of(now.Term);
        (led.Leader, led.UsedAt[now.Config]) = (member.Id, Now);
        foreach (var follower in member.Raft.Core.Tracker.Members)
        {
            if (follower.Id != member.Id && follower.AckedRound > led.Answered.GetValueOrDefault(follower.Id))
            {
                throw member.Oracle.Failure(
                    $"leader {member.Id} counts an answer that node {follower.Id} has not given in term {now.Term}"
                );
            }
        }
    }

    /// <summary>
    /// Checks that a quorum is bound by the leader's lease until the leader's next tick, even on the slowest clock. Checking only
    /// reads would miss most wrong leases, because few reads arrive at the critical moment.
    /// </summary>
    private void HoldsLease(SimMember member, in MemberState now)
    {
        var (led, tickMicros) = (Of(now.Term), SimulationOptions.TickMicros * (1 + world.Options.ClockDrift));
        bool IsBound(NodeId voter) =>
            voter == member.Id
            || (
                led.SentAtTick.TryGetValue(led.Answered.GetValueOrDefault(voter), out var tick)
                && (member.Raft.Core.Ticks + 1 - tick) * tickMicros <= LeaseMicros
            );
        member.Oracle.Require(
            led.TransferredAt is null && IsQuorum(now.Config, IsBound),
            $"leader {member.Id} relies on a lease that binds no quorum"
        );
    }

    private Leadership Of(Term term) => _terms.TryGetValue(term, out var known) ? known : _terms[term] = new();

    private sealed class Leadership
    {
        public NodeId Leader { get; set; }

        /// <summary>When the leader first asked another member to campaign, to transfer its leadership. This ends its leases.</summary>
        public long? TransferredAt { get; set; }

        /// <summary>When each round of heartbeats was sent.</summary>
        public Dictionary<ulong, long> SentAt { get; } = [];

        /// <summary>The leader's tick count when each round of heartbeats was sent.</summary>
        public Dictionary<ulong, ulong> SentAtTick { get; } = [];

        /// <summary>The highest round whose answer has arrived from each member.</summary>
        public Dictionary<NodeId, ulong> Answered { get; } = [];

        /// <summary>When the last request for a read index arrived from each member.</summary>
        public Dictionary<NodeId, long> AskedAt { get; } = [];

        /// <summary>For each configuration of members: the last time at which it was in force on the leader.</summary>
        public Dictionary<ConfState, long> UsedAt { get; } = [];
    }
}
