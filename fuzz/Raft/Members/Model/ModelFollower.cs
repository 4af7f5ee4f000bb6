using Wetware.Core;
using Wetware.Raft;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>How the model follows the leader of one term.</summary>
internal sealed class ModelFollower(ModelMember member)
{
    private ulong _agreed;

    /// <summary>The latest round of heartbeats.</summary>
    public ulong Round { get; set; }

    private ModelLog Log => member.Log;

    public StepResult Step(Packet packet)
    {
        var hasLeader = member.Leader != NodeId.None;
        switch (packet.Type)
        {
            case MsgHeartbeat when Log.Contradicts(packet.Index, packet.LogTerm):
                return StepResult.Forked;
            case MsgApp or MsgHeartbeat or MsgSnap:
                (member.Leader, member.Elapsed) = (packet.From, 0);
                return packet.Type == MsgApp ? Append(packet)
                    : packet.Snapshot is { } snapshot ? Install(snapshot)
                    : Hear(packet);
            case MsgProp when !hasLeader || !member.Config.ForwardProposals:
                return StepResult.ProposalDropped;
            case MsgProp or MsgTransferLeader when hasLeader:
                Send(packet);
                break;
            case MsgReadIndex when hasLeader:
                Send(packet with { Index = member.Config.ReadsConfirmLeader && packet.From == NodeId.None ? member.Term : 0 });
                break;
            case MsgReadIndexResp:
                member.Reads.Add(new(new(packet.Index), packet.Context));
                break;
            case MsgTimeoutNow:
                member.Election.Campaign(isTransfer: true);
                break;
            case MsgForgetLeader when !member.UsesLeases:
                member.Leader = NodeId.None;
                break;
        }

        return StepResult.Ok;
    }

    private void Send(Packet packet) => member.Send(member.Leader, packet);

    private void Agree(ulong term, ulong index)
    {
        _agreed = Math.Max(_agreed, index);
        member.Restart.Agree(term, index);
    }

    private StepResult Append(Packet append)
    {
        if (
            Log.Contradicts(append.Index, append.LogTerm)
            || append.Entries.Any(entry => Log.Contradicts(entry.Index.Value, entry.Term.Value))
        )
        {
            return StepResult.Forked;
        }

        if (append.Hint > Math.Max(Log.Commit, _agreed))
        {
            member.Restart.Claim(append.Term, append.Hint);
        }

        if (append.Index < Log.Commit)
        {
            Send(new(MsgAppResp, Log.Commit));
        }
        else if (Log.TermAt(append.Index) != append.LogTerm)
        {
            var hint = Log.LastPossible(Math.Min(append.Index, Log.Last), append.LogTerm);
            var context = member.Restart.IsRepairing ? Message.LostEntries : 0;
            Send(
                new(MsgAppResp, append.Index, Log.TermAt(hint) ?? 0)
                {
                    Reject = true,
                    Hint = hint,
                    Context = context,
                }
            );
        }
        else
        {
            var last = append.Index + (ulong)append.Entries.Length;
            Array.ForEach(append.Entries, Log.Put);
            Log.CommitTo(Math.Min(append.Commit, last));
            Agree(Log.TermAt(last) ?? 0, last);
            if (append is not { Context: Message.NoAnswer, Entries: [] })
            {
                Send(new(MsgAppResp, last));
            }
        }

        return StepResult.Ok;
    }

    private StepResult Hear(Packet heartbeat)
    {
        var doubt = new Packet(MsgAppResp, heartbeat.Commit, Log.End.Term) { Reject = true, Hint = Log.Last };
        if (heartbeat.Commit > Log.Last)
        {
            member.Restart.Claim(heartbeat.Term, heartbeat.Commit);
            Send(doubt with { Context = Message.LostEntries });
        }
        else if (heartbeat.Commit > Math.Max(_agreed, Log.Commit) || (member.Restart.IsAsking && heartbeat.Commit == Log.Last))
        {
            Send(doubt with { Context = Message.Unsure });
        }
        else
        {
            Log.CommitTo(heartbeat.Commit);
        }

        var round = heartbeat.Context & ~Message.Quiesce;
        if (round == heartbeat.Context)
        {
            Send(new(MsgHeartbeatResp) { Context = round });
        }
        else if (round >= Round)
        {
            member.IsAsleep = heartbeat.Commit == Log.Last && Log.Commit == Log.Last;
        }

        Round = Math.Max(Round, round);
        return StepResult.Ok;
    }

    private StepResult Install(Snapshot snapshot)
    {
        var (index, term, members) = snapshot.Metadata;
        if (Log.Contradicts(index.Value, term.Value))
        {
            return StepResult.Forked;
        }

        if (index.Value > Log.Commit && members.Contains(member.Id) && !members.Learners.Any(members.Voters.Contains))
        {
            if (Log.TermAt(index.Value) != term.Value)
            {
                Log.Restore(snapshot);
                member.Configure(members, member.All);
            }

            Log.CommitTo(index.Value);
        }

        Agree(term.Value, Log.Commit);
        Send(new(MsgAppResp, Log.Commit));
        return StepResult.Ok;
    }
}
