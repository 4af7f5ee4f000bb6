using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// The peers of a leader acknowledge, reject and lose entries, answer heartbeats and ask for reads, in any order. A model says what it may
/// commit, and which reads it may answer.
/// </summary>
internal sealed class LeaderTrial(ulong seed)
{
    private readonly LoneMember _member = new(~seed, isVoter: true);
    private readonly (ulong Match, ulong Lost, ulong Round)[] _peers = new (ulong, ulong, ulong)[LoneMember.Nodes + 1];
    private readonly List<(ulong Commit, ulong Round, NodeId Confirmer)> _reads = [];
    private Prng _random = new(seed);
    private ulong _firstOwn;
    private ulong _commit;
    private ulong _round;
    private int _answers;

    private RawNode Raft => _member.Raft;

    public void Run()
    {
        var peers = _member.Peers();
        Elect(peers);
        for (var step = 0; step < 40 && peers.Length > 0; step++)
        {
            Act(peers[_random.Below((ulong)peers.Length)]);
            Compare();
            if (_random.Chance(0.5))
            {
                Work();
            }
        }

        Work();
        Array.ForEach(peers, peer => Acknowledge(peer, Raft.LastIndex.Value));
        Work();
        Array.ForEach(peers, peer => AnswerRound(peer, _round));
        Work();
        TrialFailure.UnlessLive(_answers == _reads.Count && Raft.Applied == Raft.LastIndex);
    }

    private void Elect(NodeId[] peers)
    {
        _member.Raft = new(
            _member.Defaults with
            {
                PreVote = false,
                MessageBytesMax = _random.Below(60),
                InflightMessagesMax = _random.Between(1, 4),
            }
        );
        (_firstOwn, _commit) = (_member.Last.Index + 1, Raft.HardState.Commit.Value);
        Raft.Campaign();
        Array.ForEach(peers, peer => Raft.Step(_member.From(peer, MessageType.MsgVoteResp)));
        TrialFailure.Unless(Raft.SoftState.Role != Role.Leader);
        Work();
        TrialFailure.UnlessLive(Raft.SoftState.Role == Role.Leader);
    }

    private void Act(NodeId peer)
    {
        var index = new LogIndex((ulong)_random.Between(LoneMember.Offset, (int)_member.Last.Index));
        var rejection = _member.From(peer, MessageType.MsgAppResp) with
        {
            Reject = true,
            Index = index.Next,
            RejectHint = index,
            LogTerm = TermAt(index),
        };
        switch (_random.Below(10))
        {
            case < 2:
                Raft.Propose(Logs.Payload(Raft.HardState.Term.Value, Raft.LastIndex.Value + 1, 16));
                break;
            case < 5:
                Acknowledge(peer, _random.Chance(0.6) ? _member.Last.Index : index.Value);
                break;
            case 5:
                Reject(rejection);
                break;
            case 6:
                Read(_random.Chance(0.5) ? peer : LoneMember.Self);
                break;
            default:
                AnswerRound(peer, _random.Chance(0.7) ? _round : _random.Below(_round + 1));
                break;
        }
    }

    private void Acknowledge(NodeId from, ulong index)
    {
        ref var peer = ref _peers[from.Value];
        (peer.Match, peer.Lost) = (Math.Max(peer.Match, index), index >= peer.Lost ? 0 : peer.Lost);
        Raft.Step(_member.From(from, MessageType.MsgAppResp) with { Index = new(index) });
    }

    private void Reject(Message rejection)
    {
        ref var peer = ref _peers[rejection.From.Value];
        var agreed = _random.Chance(0.5) ? rejection.RejectHint.Value : 0;
        rejection.LogTerm = agreed > 0 ? rejection.LogTerm : new(rejection.LogTerm.Value - 1);
        rejection.Context = _random.Below(Message.Unsure + 1);
        if (rejection.Context == Message.LostEntries && agreed < peer.Match)
        {
            (peer.Match, peer.Lost) = (agreed, Math.Max(peer.Lost, peer.Match));
        }

        Raft.Step(rejection);
    }

    /// <summary>A forwarded read names the term in which it began. The member may have forwarded it itself, before it led.</summary>
    private void Read(NodeId from)
    {
        var age = _random.Below(2);
        Raft.Step(
            new()
            {
                Type = MessageType.MsgReadIndex,
                From = from,
                Context = (ulong)_reads.Count,
                Index = new(Raft.HardState.Term.Value - age),
            }
        );
        _reads.Add((Math.Max(_commit, _firstOwn), _round, age == 0 ? from : NodeId.None));
    }

    private void AnswerRound(NodeId peer, ulong round)
    {
        _peers[peer.Value].Round = Math.Max(_peers[peer.Value].Round, round);
        Raft.Step(_member.From(peer, MessageType.MsgHeartbeatResp) with { Context = round });
    }

    private Term TermAt(LogIndex index) => _member.Storage.Term(index, out var term) == LogRead.Ok ? term : default;

    private void Work()
    {
        var sent = _member.Work();
        _peers[LoneMember.Self.Value].Match = _member.Last.Index;
        Compare();
        foreach (var message in sent)
        {
            TrialFailure.Unless(message.Commit.Value <= _commit);
            if (message.Type == MessageType.MsgHeartbeat)
            {
                _round = message.Context;
            }
            else if (message.Type == MessageType.MsgApp)
            {
                CheckAppend(message);
            }
            else if (message.Type == MessageType.MsgReadIndexResp)
            {
                var (commit, round, confirmer) = _reads[(int)message.Context];
                TrialFailure.Unless(message.Index.Value >= commit && message.Index.Value <= _commit);
                TrialFailure.Unless(_member.IsQuorum(id => id == LoneMember.Self || id == confirmer || _peers[id.Value].Round > round));
                _answers++;
            }
        }
    }

    private void CheckAppend(in Message append)
    {
        var index = append.Index;
        TrialFailure.Unless(append.LogTerm == TermAt(index));
        foreach (var entry in append.Entries.Span)
        {
            index = index.Next;
            var bytes = index.Value == _firstOwn || _member.Members.Witnesses.Contains(append.To) ? 0 : 16;
            TrialFailure.Unless(entry.Index == index && entry.Term == TermAt(index));
            TrialFailure.Unless(entry.Data.Span.StartsWith(Logs.Payload(entry.Term.Value, index.Value, bytes)));
        }
    }

    private void Compare()
    {
        for (var index = Math.Max(_firstOwn, _commit + 1); _member.IsQuorum(id => _peers[id.Value].Match >= index); index++)
        {
            _commit = index;
        }

        TrialFailure.Unless(Raft.HardState.Commit.Value <= _commit);
        TrialFailure.UnlessLive(Raft.HardState.Commit.Value == _commit);
        foreach (var progress in Raft.Core.Tracker.Members)
        {
            var (match, lost, _) = _peers[progress.Id.Value];
            TrialFailure.Unless(progress.Match.Value <= match && progress.RepairsUpTo.Value >= lost);
            TrialFailure.UnlessLive(progress.Match.Value == match && progress.RepairsUpTo.Value == lost && progress.Next > progress.Match);
        }
    }
}
