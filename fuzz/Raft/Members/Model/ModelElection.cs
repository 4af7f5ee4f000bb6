using Wetware.Core;
using Wetware.Raft;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>How the model campaigns and votes.</summary>
internal sealed class ModelElection(ModelMember member)
{
    private Dictionary<NodeId, bool> _votes = [];
    private bool _hasUnsureVoter;

    public bool MayLead =>
        member.IsFullVoter(member.Id)
        && Log.Pending is null
        && !Restart.IsRepairing
        && !member.IsStalled
        && !(member.Config.WaitsAlone && !Restart.HasAgreed && member.Members is { Voters.Length: 1, IsJoint: false })
        && Restart.MayElect(Log.End);

    private ModelLog Log => member.Log;

    private ModelRestart Restart => member.Restart;

    public void Keep(NodeId[] kept) => _votes = _votes.Where(vote => kept.Contains(vote.Key)).ToDictionary();

    public void Tick()
    {
        if (member.Leader != NodeId.None)
        {
            Restart.WaitForLeader();
        }
        else
        {
            Restart.Tick();
            foreach (var voter in Restart.IsAsking ? member.Others.Where(member.IsVoter) : [])
            {
                member.Send(voter, new(MsgPreVote) { Context = Message.RollCall });
            }
        }

        if (member.Elapsed >= member.Drawn.Timeout && MayLead)
        {
            member.Elapsed = 0;
            Campaign(isTransfer: false);
        }
    }

    public void Campaign(bool isTransfer)
    {
        member.Wake();
        if (member.Role != Role.Leader && MayLead && !Log.Read(Log.Applied, Log.Commit).Any(static entry => entry.IsConfChange))
        {
            Ask(member.Config.PreVote && !isTransfer, isTransfer ? Message.CampaignTransfer : 0);
        }
    }

    public void Step(Packet packet)
    {
        if (packet is { Context: Message.RollCall, Type: MsgPreVote })
        {
            member.Send(
                packet.From,
                new(MsgPreVoteResp, Restart.AcknowledgedEnd.Index, Restart.AcknowledgedEnd.Term)
                {
                    Context = Message.RollCall,
                    Reject = member.HearsLeader,
                }
            );
        }
        else if (packet is { Context: Message.RollCall, Reject: true })
        {
            Restart.WaitForLeader();
        }
        else if (packet.Context == Message.RollCall)
        {
            Restart.Note(packet);
        }
        else if (packet.IsPromise)
        {
            Count(packet);
        }
        else
        {
            Answer(packet, packet.Type == MsgPreVote);
        }
    }

    private void Ask(bool isPreVote, ulong context)
    {
        var term = member.Term + 1;
        if (isPreVote)
        {
            (_votes, member.Role, member.Leader) = ([], Role.PreCandidate, NodeId.None);
        }
        else
        {
            member.Become(Role.Candidate, _hasUnsureVoter || Restart.MayLackVotes ? Math.Max(member.Drawn.Term, term + 1) : term);
            member.Vote = member.Id;
        }

        member.Send(member.Id, new(isPreVote ? MsgPreVoteResp : MsgVoteResp) { Term = term });
        foreach (var voter in member.Others.Where(member.IsVoter))
        {
            member.Send(voter, new(isPreVote ? MsgPreVote : MsgVote, Log.Last, Log.End.Term) { Term = term, Context = context });
        }
    }

    private void Answer(Packet request, bool isPreVote)
    {
        var isBound =
            (member.Config.CheckQuorum && member.HearsLeader)
            || (member is { UsesLeases: true, Term: > 0 } && member.Ticks < member.Config.ElectionTicks);
        var (isLater, isStale) = (request.Term > member.Term, request.Term < member.Term);
        if ((isLater && isBound && request.Context != Message.CampaignTransfer) || (isStale && !isPreVote))
        {
            return;
        }

        if (isLater && !isPreVote)
        {
            member.Become(Role.Follower, request.Term);
        }

        if (!isStale)
        {
            Restart.Note(request);
        }

        var (answer, end) = (new Packet(isPreVote ? MsgPreVoteResp : MsgVoteResp), (request.LogTerm, request.Index));
        var isFree = isLater || member.Vote == request.From || (member.Vote == NodeId.None && member.Leader == NodeId.None);
        if (isStale || !isFree || end.CompareTo(Log.End) < 0 || !Restart.MayElect(end))
        {
            var commit = member.IsVoter(member.Id) ? 0 : Log.Commit;
            member.Send(request.From, answer with { Reject = true, Commit = commit, LogTerm = Log.TermAt(commit) ?? 0 });
            return;
        }

        member.Send(request.From, answer with { Term = request.Term, Context = isPreVote && Restart.MayLackVotes ? Message.SkipTerms : 0 });
        if (!isPreVote)
        {
            (member.Vote, member.Elapsed) = (request.From, 0);
        }
    }

    private void Count(Packet answer)
    {
        if (answer.Reject && Log.TermAt(answer.Commit) == answer.LogTerm)
        {
            Log.CommitTo(answer.Commit);
        }

        if (answer.Term > member.Term && answer is not { Type: MsgPreVoteResp, Reject: false })
        {
            member.Become(Role.Follower, answer.Term);
        }

        if (answer.Term < member.Term || member.Role != (answer.Type == MsgVoteResp ? Role.Candidate : Role.PreCandidate))
        {
            return;
        }

        _votes.TryAdd(answer.From, !answer.Reject);
        _hasUnsureVoter |= answer.Context == Message.SkipTerms;
        var hasWon = member.IsQuorum(_votes.GetValueOrDefault);
        if (hasWon ? !member.IsFullVoter(member.Id) : !member.IsQuorum(id => _votes.GetValueOrDefault(id, true)))
        {
            member.Become(Role.Follower, member.Term);
        }
        else if (hasWon && member.Role == Role.PreCandidate)
        {
            Ask(isPreVote: false, 0);
        }
        else if (hasWon && _votes.ContainsKey(member.Id))
        {
            member.Become(Role.Leader, member.Term);
            Restart.Confirm();
            member.Leading!.Propose([default]);
        }
    }
}
