using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Tracking;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>How the model leads one term.</summary>
internal sealed class ModelLeader
{
    private readonly ModelMember _member;
    private readonly Dictionary<NodeId, ModelPeer> _peers;
    private ulong _lastChange;
    private ulong _uncommittedBytes;
    private int _timerStart;

    public ModelLeader(ModelMember member)
    {
        (_member, Reads, _lastChange, _timerStart) = (member, new(member), member.Log.Last, member.Ticks);
        _peers = member.All.ToDictionary(static id => id, id => new ModelPeer(member, id, Log.Last + 1));
        var self = _peers[member.Id];
        (self.Match, self.State, self.IsActive) = (Log.Last, ProgressState.Replicate, true);
    }

    public ModelReads Reads { get; }

    public NodeId Transferee { get; private set; }

    public bool NeedsNewerSnapshot { get; set; }

    public bool IsChangePending => _lastChange > Log.Applied;

    private ModelLog Log => _member.Log;

    private RaftConfig Config => _member.Config;

    public ModelPeer this[NodeId id] => _peers[id];

    public StepResult Step(Packet packet)
    {
        switch (packet.Type)
        {
            case MsgProp:
                return Propose(packet.Entries);
            case MsgReadIndex:
                Reads.Request(packet);
                break;
            case var _ when !_member.Members.Contains(packet.From):
                break;
            case MsgAppResp when packet.Reject:
                this[packet.From].Reject(packet);
                break;
            case MsgAppResp when packet.Index > Log.Last:
                return StepResult.Malformed;
            case MsgAppResp when this[packet.From].Acknowledge(packet.Index):
                Advance(packet.From);
                break;
            case MsgHeartbeatResp:
                this[packet.From].AnswerHeartbeat();
                if (packet.Context <= Reads.Round)
                {
                    this[packet.From].Round = Math.Max(this[packet.From].Round, packet.Context);
                    Reads.Release();
                }

                break;
            case MsgSnapStatus:
                this[packet.From].EndSnapshot(packet.Reject);
                break;
            case MsgUnreachable:
                this[packet.From].EndPipeline();
                break;
            case MsgTransferLeader when _member.IsFullVoter(packet.From) && packet.From != Transferee:
                Transfer(packet.From);
                break;
        }

        return StepResult.Ok;
    }

    public StepResult Propose(Entry[] proposals)
    {
        if (!_member.Members.Contains(_member.Id) || Transferee != NodeId.None)
        {
            return StepResult.ProposalDropped;
        }

        Entry[] entries = [.. proposals.Select((proposal, i) => ToEntry(proposal, Log.Last + 1 + (ulong)i))];
        var bytes = ModelLog.PayloadOf(entries);
        if ((bytes, _uncommittedBytes, Config.UncommittedBytesMax) is (> 0, > 0, > 0 and var limit) && _uncommittedBytes + bytes > limit)
        {
            return StepResult.ProposalDropped;
        }

        _uncommittedBytes += bytes;
        Array.ForEach(entries, Log.Put);
        _member.Send(_member.Id, new(MsgAppResp, Log.Last));
        Replicate(_member.Others, evenEmpty: true);
        return StepResult.Ok;
    }

    public void Replicate(IEnumerable<NodeId> to, bool evenEmpty)
    {
        foreach (var id in to)
        {
            this[id].Replicate(evenEmpty);
        }
    }

    public void Applied(Entry[] entries)
    {
        if (_member.Members.AutoLeave && !IsChangePending)
        {
            Propose([new(default, default, EntryType.ConfChangeV2, default)]);
        }

        _uncommittedBytes -= Math.Min(_uncommittedBytes, ModelLog.PayloadOf(entries));
    }

    public void Configure(NodeId[] kept)
    {
        foreach (var id in _member.All.Except(kept))
        {
            _peers[id] = new(_member, id, Log.Last) { IsActive = true };
        }

        if (_member.IsVoter(_member.Id))
        {
            Replicate(_member.Others, evenEmpty: TryCommit());
            Reads.Release();
            Transferee = _member.IsVoter(Transferee) ? Transferee : NodeId.None;
        }
        else if (Config.StepDownOnRemoval)
        {
            _member.Become(Role.Follower, _member.Term);
        }
    }

    public void Tick()
    {
        if (_member.Elapsed >= Config.ElectionTicks)
        {
            var isAlone = !_member.Members.IsJoint && _member.Members.Voters.SequenceEqual([_member.Id]);
            if (Config.CheckQuorum && ((_member.IsStalled && !isAlone) || !_member.IsQuorum(id => this[id].IsActive)))
            {
                _member.Become(Role.Follower, _member.Term);
                return;
            }

            (_member.Elapsed, Transferee) = (0, NodeId.None);
            foreach (var id in _member.Others)
            {
                this[id].IsActive &= !Config.CheckQuorum;
            }
        }

        if ((_member.Ticks - (Config.AlignHeartbeats ? 0 : _timerStart)) % Config.HeartbeatTicks == 0)
        {
            Reads.StartRound();
        }
    }

    public void TrySleep()
    {
        var isIdle = Transferee == NodeId.None && !_member.Members.IsJoint && Reads.IsIdle && Log.Applied == Log.Last;
        if (
            !_member.IsAsleep
            && isIdle
            && _member.All.All(id => this[id] is { State: ProgressState.Replicate, IsActive: true } peer && peer.Match == Log.Last)
        )
        {
            _member.IsAsleep = true;
            foreach (var id in _member.Others)
            {
                _member.Send(id, new(MsgHeartbeat) { Commit = Log.Last, Context = Message.Quiesce | Reads.Round });
            }
        }
    }

    public void Wake()
    {
        (_member.Elapsed, _timerStart) = (0, _member.Ticks);
        Reads.StartRound();
    }

    private Entry ToEntry(Entry proposal, ulong index)
    {
        var entry = proposal with { Term = new(_member.Term), Index = new(index) };
        var isValid =
            ConfChangeV2.TryDecode(entry, out var change)
            && (!Config.ValidateConfChanges || (!IsChangePending && _member.Members.IsJoint == change.Changes.IsEmpty));
        _lastChange = isValid ? index : _lastChange;
        return isValid || !entry.IsConfChange ? entry : entry with { Type = EntryType.Refused, Data = default };
    }

    private bool TryCommit()
    {
        var index = _member.Reached(id => this[id].Match);
        if (index <= Log.Commit || Log.TermAt(index) != _member.Term)
        {
            return false;
        }

        Log.CommitTo(index);
        Reads.Resume();
        return true;
    }

    private void Advance(NodeId id)
    {
        var isPeer = id != _member.Id;
        Replicate(
            TryCommit() ? _member.Others
                : isPeer && this[id].LacksCommit ? [id]
                : [],
            evenEmpty: true
        );
        for (var hasMore = isPeer; hasMore; )
        {
            hasMore = this[id].Replicate(evenEmpty: false);
        }

        _ = id == Transferee && TryHandOver();
    }

    private void Transfer(NodeId to)
    {
        (Transferee, _member.Elapsed) = to == _member.Id ? (NodeId.None, _member.Elapsed) : (to, 0);
        if (to != _member.Id && !TryHandOver())
        {
            this[to].Replicate(evenEmpty: true);
        }
    }

    private bool TryHandOver()
    {
        if (this[Transferee].Match < Log.Last)
        {
            return false;
        }

        Reads.IsLeaseVoid = true;
        _member.Send(Transferee, new(MsgTimeoutNow));
        return true;
    }
}
