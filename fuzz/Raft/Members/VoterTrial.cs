using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// A member sometimes learns that it has lost entries. It then restarts, and hears from some voters. Then it is asked to vote or to
/// campaign. A model says whether it may, and whether the election must skip terms.
/// </summary>
internal sealed class VoterTrial(ulong seed)
{
    private readonly LoneMember _member = new(~seed, isVoter: false);
    private readonly Dictionary<NodeId, (ulong Term, ulong Index)> _heard = [];
    private Prng _random = new(seed);
    private (ulong Term, ulong Index) _debt;
    private int _ticks;

    private RawNode Raft => _member.Raft;

    private RaftConfig Config => Raft.Core.Config;

    private bool IsDamaged => Config.LostUpTo.Value > _member.Last.Index;

    private bool IsAsking => Config.AsksAfterRestart && _ticks < 10 * Config.ElectionTicks;

    private bool HasHeardAll => _member.Voters.All(voter => voter == LoneMember.Self || _heard.ContainsKey(voter));

    private bool MayLackVotes => Config is { SkipsTerms: true, AsksAfterRestart: true } && !(IsAsking && HasHeardAll);

    public void Run()
    {
        while (_random.Chance(0.4))
        {
            LoseEntries();
        }

        Restart();
        CallRoll();
        if (_random.Chance(0.5))
        {
            Vote(isPreVote: true);
            Vote(isPreVote: false);
        }
        else
        {
            Campaign();
        }
    }

    private Message FromLeader(MessageType type) =>
        _member.From(new(2), type) with
        {
            Term = new(Raft.HardState.Term.Value + _random.Below(2)),
        };

    private void LoseEntries()
    {
        var (last, claim) = (_member.Last, FromLeader(MessageType.MsgApp));
        var lost = new LogIndex(last.Index + 1 + _random.Below(3));
        _member.Ask(
            _random.Chance(0.5)
                ? claim with
                {
                    Type = MessageType.MsgHeartbeat,
                    Commit = lost,
                }
                : claim with
                {
                    Index = lost,
                    LogTerm = claim.Term,
                    RejectHint = lost,
                }
        );
        _debt = (claim.Term.Value, claim.Term.Value > _debt.Term ? lost.Value : Math.Max(lost.Value, _debt.Index));
        if (_random.Chance(0.4))
        {
            var append = FromLeader(MessageType.MsgApp) with { Index = new(last.Index), LogTerm = new(last.Term) };
            _member.Ask(append with { Entries = new[] { Logs.Entry(append.Term.Value, last.Index + 1) } });
            _debt = _member.Last.CompareTo(_debt) >= 0 ? default : _debt;
        }

        TrialFailure.Unless((Raft.HardState.LostIn.Value, Raft.HardState.LostUpTo.Value).CompareTo(_debt) >= 0);
    }

    private void Restart()
    {
        _member.Raft = new(
            _member.Defaults with
            {
                AsksAfterRestart = _random.Chance(0.6),
                SkipsTerms = _random.Chance(0.7),
                WaitsAlone = _random.Chance(0.5),
                LostUpTo = new(_random.Chance(0.2) ? _member.Last.Index + _random.Below(3) : 0),
            }
        );
        TrialFailure.Unless(Raft.RepairsUpTo.Value >= Math.Max(_debt.Index, IsDamaged ? Config.LostUpTo.Value : 0));
    }

    private void CallRoll()
    {
        var answers = _member.Ask(_member.From(new(2), MessageType.MsgPreVote) with { Context = Message.RollCall });
        var end = new[] { _member.Last, _debt, IsDamaged ? (Raft.HardState.Term.Value, Config.LostUpTo.Value) : default }.Max();
        TrialFailure.Unless(answers is [{ Context: Message.RollCall, Reject: false } own] && (own.LogTerm.Value, own.Index.Value) == end);
        Wait(1);
        var asked = _member.Work().Where(static sent => sent.Context == Message.RollCall).Select(static sent => sent.To);
        TrialFailure.Unless(!IsAsking || !_member.Voters.Except([LoneMember.Self, .. asked]).Any());
        foreach (var peer in _member.Peers().Where(_ => _random.Chance(0.8)))
        {
            var (term, index) = _heard[peer] = _random.Chance(0.7) ? _member.Last : Near(_member.Last);
            _member.Ask(
                _member.From(peer, MessageType.MsgPreVoteResp) with
                {
                    Context = Message.RollCall,
                    LogTerm = new(term),
                    Index = new(index),
                }
            );
        }

        int[] timeouts = [0, 2, 10];
        Wait((timeouts[_random.Below(3)] * Config.ElectionTicks) - _random.Between(0, 1));
        _member.Work();
    }

    private void Wait(int until)
    {
        for (; _ticks < until; _ticks++)
        {
            // Hold the election timer, so that only the trial starts a campaign.
            Raft.Core.ElectionElapsed = 0;
            Raft.Tick();
        }
    }

    private (ulong Term, ulong Index) Near((ulong Term, ulong Index) end) =>
        (Math.Min(Raft.HardState.Term.Value, end.Term + _random.Below(3) - 1), end.Index + _random.Below(3) - 1);

    private bool MayElect((ulong Term, ulong Index) end) =>
        !IsDamaged
        && end.CompareTo(_member.Last) >= 0
        && end.CompareTo(_debt) >= 0
        && (!IsAsking || (_heard.Values.All(other => end.CompareTo(other) >= 0) && (HasHeardAll || _ticks >= 2 * Config.ElectionTicks)));

    private void Vote(bool isPreVote)
    {
        var (before, request) = (Raft.HardState, _member.From(new(3), isPreVote ? MessageType.MsgPreVote : MessageType.MsgVote));
        var end = _heard[request.From] = Near(_debt == default ? _member.Last : _debt);
        request = request with { Term = before.Term.Next, LogTerm = new(end.Term), Index = new(end.Index) };
        var grants = _member.Ask(request).FindAll(static answer => !answer.Reject);
        TrialFailure.UnlessExactly(grants.Count > 0, MayElect(end));
        if (isPreVote)
        {
            TrialFailure.UnlessLive(Raft.HardState == before);
            TrialFailure.Unless(!MayLackVotes || grants.TrueForAll(static grant => grant.Context == Message.SkipTerms));
        }
        else if (grants.Count > 0)
        {
            _member.Raft = new(_member.Defaults);
            TrialFailure.Unless(_member.Ask(request with { From = new(4) }).TrueForAll(static answer => answer.Reject));
        }
    }

    private void Campaign()
    {
        var (term, isTransfer, mustSkip) = (Raft.HardState.Term, _random.Chance(0.3), MayLackVotes);
        var mayLead =
            _member.Voters.Except(_member.Members.Witnesses).Contains(LoneMember.Self)
            && !(Config.WaitsAlone && _member.Members is { Voters.Length: 1, IsJoint: false })
            && MayElect(_member.Last);
        if (isTransfer)
        {
            Raft.Step(_member.From(new(2), MessageType.MsgTimeoutNow));
        }
        else
        {
            Raft.Campaign();
        }

        TrialFailure.UnlessExactly(Raft.SoftState.Role != Role.Follower, mayLead);
        _member.Work();
        if (mayLead && (isTransfer || Poll(Role.PreCandidate, ref mustSkip)))
        {
            TrialFailure.Unless(Raft.HardState.Term > (mustSkip ? term.Next : term) && Raft.HardState.Vote == LoneMember.Self);
            Poll(Role.Candidate, ref mustSkip);
        }
    }

    /// <summary>
    /// The peers answer the member's vote or pre-vote requests until it leaves <c>role</c>. Returns whether it has won that poll.
    /// </summary>
    private bool Poll(Role role, ref bool mustSkip)
    {
        HashSet<NodeId> granted = [LoneMember.Self];
        foreach (var peer in _member.Peers().TakeWhile(_ => Raft.SoftState.Role == role))
        {
            var answer = _member.From(peer, role == Role.Candidate ? MessageType.MsgVoteResp : MessageType.MsgPreVoteResp);
            answer.Reject = _random.Chance(0.25);
            if (!answer.Reject && granted.Add(peer) && role == Role.PreCandidate)
            {
                (answer.Term, answer.Context) = (answer.Term.Next, _random.Chance(0.3) ? Message.SkipTerms : 0);
                mustSkip |= answer.Context != 0;
            }

            _member.Ask(answer);
        }

        var hasWon = Raft.SoftState.Role != role && Raft.SoftState.Role != Role.Follower;
        TrialFailure.UnlessExactly(hasWon, _member.IsQuorum(granted.Contains));
        return hasWon;
    }
}
