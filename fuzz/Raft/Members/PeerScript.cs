using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Fuzz.Raft.Members.Model;
using Wetware.Raft;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Makes up the messages of a member's peers. Their terms and indexes are close to the member's own, because that is where its decisions
/// change.
/// </summary>
internal sealed class PeerScript(ulong seed)
{
    private Prng _random = new(seed);

    // The log of the imaginary leader. All its messages in one term must agree with this log.
    private List<Entry> _log = [];
    private ulong _term;

    public NodeId Peer() => new((ulong)_random.Between(2, LoneMember.Nodes));

    public void Restart(ModelMember member) => _term = _term == member.Term ? _term : 0;

    public Entry Proposal() =>
        _random.Below(12) switch
        {
            0 or 1 => new(default, default, EntryType.ConfChangeV2, Change(leaves: _random.Chance(0.4)).Encode()),
            2 => new(default, default, EntryType.ConfChangeV2, new byte[] { byte.MaxValue }),
            _ => new(new byte[10 * _random.Between(0, 3)]),
        };

    public ConfChangeV2 Change(bool leaves)
    {
        var id = _random.Chance(0.2) ? LoneMember.Self : Peer();
        var parts = Enumerable
            .Range(0, _random.Chance(0.7) ? 1 : 3)
            .Select(_ => new ConfChangeSingle(
                (ConfChangeType)_random.Below(id == LoneMember.Self ? 4UL : 5),
                _random.Chance(0.8) ? id : Peer()
            ));
        return leaves ? ConfChangeV2.Leave : new((ConfChangeTransition)_random.Pick(0, 0, 0, 1, 2), [.. parts], default);
    }

    public Packet FromLeader(ModelMember member)
    {
        var log = member.Log;
        if (_term == 0 || _term != member.Term || _random.Chance(0.08))
        {
            Elect(member);
        }

        while (_random.Chance(0.4))
        {
            Extend(_term);
        }

        var at = (int)Math.Min(Near(log.Last, log.Commit, (ulong)_log.Count), (ulong)_log.Count - 1);
        var packet = new Packet(MsgApp, (ulong)at, _log[at].Term.Value)
        {
            From = new(2 + (_term % 3)),
            Term = _term,
            Commit = Near(log.Commit, log.Last),
        };
        switch (_random.Below(10))
        {
            case 0 when packet.LogTerm > 0:
                var invalid = new ConfState { Voters = [member.Id], Learners = [member.Id] };
                var members = _random.Pick(member.Members, member.Members, new LoneMember(_random.Next(), isVoter: false).Members, invalid);
                return packet with
                {
                    Type = MsgSnap,
                    Snapshot = new(new(new((ulong)at), _random.Chance(0.9) ? _log[at].Term : Forked(at, log), members), new byte[1]),
                };
            case < 4:
                return packet with
                {
                    Type = MsgHeartbeat,
                    LogTerm = _random.Chance(0.9) ? packet.LogTerm : _term,
                    Context = Near(member.Follower.Round) | _random.Pick(0UL, Message.Quiesce),
                };
            default:
                return packet with
                {
                    Entries = [.. _log.Skip(at + 1).Take(_random.Between(0, 5))],
                    Hint = _random.Chance(0.1) ? Near(log.Commit, log.Last) : 0,
                    Context = _random.Pick(0UL, Message.NoAnswer),
                };
        }
    }

    public Packet FromCandidate(ModelMember member)
    {
        var type = _random.Pick(MsgPreVote, MsgPreVote, MsgVote);
        return WithEnd(member, type, Math.Max(1, Near(member.Term, member.Term + 1))) with
        {
            Context = _random.Pick(0UL, 0UL, type == MsgVote ? Message.CampaignTransfer : Message.RollCall),
        };
    }

    public Packet FromVoter(ModelMember member)
    {
        var type = member.Role == Role.Candidate == _random.Chance(0.85) ? MsgVoteResp : MsgPreVoteResp;
        var answer = WithEnd(member, type, Math.Max(1, _random.Chance(0.9) ? member.Term : Near(member.Term)));
        return _random.Below(10) switch
        {
            < 7 when member.Restart.IsAsking && member.Role == Role.Follower => answer with
            {
                Type = MsgPreVoteResp,
                Context = Message.RollCall,
                Reject = _random.Chance(0.1),
            },
            > 7 => answer with { Reject = true, Commit = _random.Pick(0UL, answer.Index) },
            _ when type == MsgPreVoteResp => answer with { Term = answer.Term + 1, Context = _random.Chance(0.2) ? Message.SkipTerms : 0 },
            _ => answer,
        };
    }

    public Packet FromFollower(ModelMember member, ModelLeader leader)
    {
        var (from, log) = (Peer(), member.Log);
        var known = member.Members.Contains(from) ? leader[from].Progress : default;
        var index = Near(known.Match.Value, Math.Max(1, known.Next.Value) - 1, Math.Max(1, known.Next.Value) - 1, log.Last, log.Offset);
        var answer = new Packet(MsgAppResp, index) { From = from, Term = member.Term };
        var hint = Math.Min(index, Near(index, known.Match.Value, log.Offset, _random.Below(index + 1)));
        return _random.Below(12) switch
        {
            < 4 => answer with { Context = _random.Chance(0.9) ? 0 : _random.Pick(Message.LostEntries, Message.Unsure) },
            < 7 => answer with { Type = MsgHeartbeatResp, Context = Near(leader.Reads.Round) },
            < 10 => answer with
            {
                Reject = true,
                Hint = hint,
                LogTerm = Math.Min(member.Term, Near(log.TermAt(hint) ?? 0, log.TermAt(hint) ?? 1, 0)),
                Context = _random.Pick(0UL, 0UL, Message.LostEntries, Message.Unsure),
            },
            _ => new(known.NeedsSnapshot == _random.Chance(0.7) ? MsgSnapStatus : MsgUnreachable)
            {
                From = from,
                Reject = _random.Chance(0.5),
            },
        };
    }

    public Packet Read(ModelMember member) =>
        new(MsgReadIndex, Near(member.Term)) { From = _random.Pick(NodeId.None, member.Id, Peer(), Peer()), Context = _random.Next() };

    public Packet Order(ModelMember member) =>
        _random.Below(5) switch
        {
            0 => new(MsgForgetLeader),
            1 => new(_random.Pick(MsgTimeoutNow, MsgReadIndexResp), member.Log.Commit)
            {
                From = Peer(),
                Term = Math.Max(1, member.Term),
                Context = _random.Next(),
            },
            _ => new(MsgTransferLeader) { From = _random.Pick(member.Id, Peer(), Peer()), Term = _random.Pick(0UL, member.Term) },
        };

    private Term Forked(int at, ModelLog log) => (ulong)at <= log.Commit ? new(_term) : _log[at].Term;

    private ulong Near(params ReadOnlySpan<ulong> values) =>
        (ulong)Math.Max(0, (long)_random.Pick(values) + _random.Pick(-2, -1, 0, 0, 0, 0, 0, 1));

    private Packet WithEnd(ModelMember member, MessageType type, ulong term)
    {
        var end = member.Restart.Debt.Index > 0 && _random.Chance(0.7) ? member.Restart.Debt : member.Log.End;
        return new(type, Near(end.Index), Math.Min(term, Near(end.Term))) { From = Peer(), Term = term };
    }

    /// <summary>
    /// Makes up a new leader, whose log starts with a prefix of the member's log. Rarely, that prefix lacks committed entries, so that the
    /// logs fork.
    /// </summary>
    private void Elect(ModelMember member)
    {
        var log = member.Log;
        _term = Math.Max(member.Term + _random.Below(3), Math.Max(_term, log.End.Term) + 1);
        _log = log.Entries[..(1 + _random.Between((int)(_random.Chance(0.1) ? log.Offset : log.Commit), (int)log.Last))];
        for (var index = 0; index < _log.Count; index++)
        {
            _log[index] = _log[index] with { Index = new((ulong)index) };
        }

        while (_random.Chance(0.6))
        {
            Extend(log.End.Term + 1);
        }
    }

    private void Extend(ulong term) => _log.Add(Proposal() with { Term = new(term), Index = new((ulong)_log.Count) });
}
