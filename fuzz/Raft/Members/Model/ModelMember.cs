using Wetware.Core;
using Wetware.Raft;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>
/// A reference model of <see cref="RawNode"/>, without ring buffers, shared buffers and reused state. This class handles terms and ticks,
/// and passes messages on to the other model classes.
/// </summary>
internal sealed class ModelMember
{
    private int _stalledTicks;
    private ulong? _durableAtTick;

    public ModelMember(RaftConfig config)
    {
        var stored = config.Storage.HardState;
        (Config, Log, Term, Vote) = (config, new(config), stored.Term.Value, stored.Vote);
        (Restart, Election, Follower) = (new(this, config.AsksAfterRestart && !stored.IsEmpty), new(this), new(this));
        Restart.Claim(stored.LostIn.Value, stored.LostUpTo.Value);
        Configure(config.Storage.ConfState, []);
    }

    public RaftConfig Config { get; }

    public ModelLog Log { get; }

    public ModelRestart Restart { get; }

    public ModelElection Election { get; private set; }

    public ModelFollower Follower { get; private set; }

    /// <summary>The leader's state; null unless the member leads.</summary>
    public ModelLeader? Leading { get; private set; }

    public ConfState Members { get; private set; } = ConfState.Empty;

    /// <summary>The members in all roles, ascending.</summary>
    public NodeId[] All { get; private set; } = [];

    public IEnumerable<NodeId> Others => All.Where(id => id != Id);

    public NodeId Id => Config.Id;

    public ulong Term { get; private set; }

    public NodeId Vote { get; set; }

    public NodeId Leader { get; set; }

    public Role Role { get; set; }

    public bool IsAsleep { get; set; }

    public int Ticks { get; private set; }

    /// <summary>The ticks since the election timer was last reset.</summary>
    public int Elapsed { get; set; }

    /// <summary>
    /// The random choices of the real member, which the model copies: its election timeout before a step, and its term after the step (a
    /// candidate may skip terms).
    /// </summary>
    public (int Timeout, ulong Term) Drawn { get; set; }

    public List<Packet> Sent { get; } = [];

    public List<ReadState> Reads { get; } = [];

    public bool IsStalled => Config.StepDownOnStalledStorage && _stalledTicks >= Config.ElectionTicks;

    public bool HearsLeader => Leader != NodeId.None && Elapsed < Config.ElectionTicks;

    public bool UsesLeases => Config.ReadMode == ReadMode.LeaseBased;

    public bool IsVoter(NodeId id) => Members.Voters.Contains(id) || Members.VotersOutgoing.Contains(id);

    public bool IsFullVoter(NodeId id) => IsVoter(id) && !Members.Witnesses.Contains(id);

    public bool IsQuorum(Func<NodeId, bool> agrees) => LoneMember.IsQuorum(Members, agrees);

    /// <summary>The highest value that a quorum has reached.</summary>
    public ulong Reached(Func<NodeId, ulong> valueOf) => All.Select(valueOf).Where(value => IsQuorum(id => valueOf(id) >= value)).Max();

    public void Send(NodeId to, Packet packet) =>
        Sent.Add(
            packet with
            {
                To = to,
                From = packet.From == NodeId.None ? Id : packet.From,
                Term = packet.Type is MsgProp or MsgReadIndex ? 0 : Math.Max(Term, packet.Term),
            }
        );

    public void Become(Role role, ulong term)
    {
        if (term != Term)
        {
            (Term, Vote, Follower) = (term, NodeId.None, new(this));
        }

        (Role, Leader, Elapsed, IsAsleep, Follower.Round) = (role, role == Role.Leader ? Id : NodeId.None, 0, false, 0);
        (Election, Leading) = (new(this), role == Role.Leader ? new(this) : null);
    }

    /// <param name="members">The new configuration.</param>
    /// <param name="removed">The nodes that have left, even if the same change adds them again.</param>
    public void Configure(ConfState members, NodeId[] removed)
    {
        NodeId[] kept = [.. All.Except(removed).Where(members.Contains)];
        (Members, All) = (members, [.. members.Voters.Union(members.VotersOutgoing).Union(members.Learners).Order()]);
        Election.Keep(kept);
        Leading?.Configure(kept);
    }

    public void Tick()
    {
        (Ticks, _stalledTicks) = (Ticks + 1, Log.IsWriting && Log.Durable == _durableAtTick ? _stalledTicks + 1 : 0);
        _durableAtTick = Log.Durable;
        if (IsAsleep)
        {
            return;
        }

        Elapsed++;
        if (Leading is not null)
        {
            Leading.Tick();
        }
        else
        {
            Election.Tick();
        }
    }

    public void Wake()
    {
        if (IsAsleep)
        {
            (IsAsleep, Elapsed) = (false, UsesLeases ? Elapsed : Math.Max(Elapsed, Drawn.Timeout / 2));
            Leading?.Wake();
        }
    }

    public StepResult Step(Packet packet)
    {
        if (packet.Type is MsgStorageAppendResp or MsgStorageApplyResp)
        {
            Complete(packet);
            return StepResult.Ok;
        }

        if ((packet.IsPromise || packet.Type is MsgHeartbeatResp or MsgReadIndexResp) && !Members.Contains(packet.From))
        {
            return StepResult.PeerNotFound;
        }

        var isOldRound = packet.Type == MsgHeartbeat && packet.Term == Term && (packet.Context & ~Message.Quiesce) <= Follower.Round;
        if (packet.Type != MsgHeartbeatResp && !isOldRound)
        {
            Wake();
        }

        if (packet.Type is MsgVote or MsgPreVote or MsgVoteResp or MsgPreVoteResp)
        {
            Election.Step(packet);
            return StepResult.Ok;
        }

        if (packet.Term != 0 && packet.Term < Term)
        {
            if (packet.Type is MsgApp or MsgHeartbeat && (Config.CheckQuorum || Config.PreVote || !Election.MayLead))
            {
                Send(packet.From, new(MsgAppResp));
            }

            return StepResult.Ok;
        }

        var isFromLeader = packet.Type is MsgApp or MsgHeartbeat or MsgSnap;
        if (packet.Term > Term || (isFromLeader && Role is Role.Candidate or Role.PreCandidate))
        {
            Become(Role.Follower, packet.Term);
            Leader = isFromLeader ? packet.From : NodeId.None;
        }

        return Leading is not null ? Leading.Step(packet)
            : Role == Role.Follower ? Follower.Step(packet)
            : packet.Type == MsgProp ? StepResult.ProposalDropped
            : StepResult.Ok;
    }

    private void Complete(Packet done)
    {
        if (done.Index > 0 && done.Term == Term)
        {
            Log.EndWrite(done.Index, done.LogTerm);
            Leading?.Replicate(Members.Witnesses, evenEmpty: false);
        }

        if (done.Snapshot is not null)
        {
            Log.EndInstall(done.Snapshot);
        }

        if (done.Entries is [.., var last])
        {
            Log.EndApply(last.Index.Value, done.Entries);
            Leading?.Applied(done.Entries);
        }
    }
}
