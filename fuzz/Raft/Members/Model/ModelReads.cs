using Wetware.Core;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>The heartbeats of the model in one term, and the reads and the lease that they confirm.</summary>
internal sealed class ModelReads(ModelMember member)
{
    private const int RoundsRemembered = 64;

    private readonly List<int> _startedAt = [];
    private readonly Queue<Packet> _postponed = [];
    private readonly Queue<(Packet Request, ulong Index, ulong Round)> _waiting = [];

    public ulong Round => (ulong)_startedAt.Count;

    public bool IsIdle => _postponed.Count + _waiting.Count == 0;

    public bool IsLeaseVoid { get; set; }

    public bool IsRoundUnsent { get; set; }

    public bool HasLease =>
        member.UsesLeases
        && !IsLeaseVoid
        && Confirmed is > 0 and var round
        && Round - round < RoundsRemembered
        && member.Ticks - _startedAt[(int)round - 1] <= member.Config.ElectionTicks - member.Config.LeaseDriftTicks - 2;

    private ulong Confirmed => member.Reached(id => member.Leading![id].Round);

    public void StartRound()
    {
        _startedAt.Add(member.Ticks);
        IsRoundUnsent = true;
        member.Leading![member.Id].Round = Round;
        foreach (var id in member.Others)
        {
            var peer = member.Leading[id];
            peer.SentCommit = Math.Min(peer.Match, member.Log.Commit);
            member.Send(id, new(MsgHeartbeat) { Commit = peer.SentCommit, Context = Round });
        }
    }

    public void Request(Packet request)
    {
        var confirmer = request.Index == member.Term ? request.From : NodeId.None;
        if (member.Log.TermAt(member.Log.Commit) != member.Term)
        {
            _postponed.Enqueue(request with { Index = 0 });
        }
        else if (
            HasLease
            || (
                !member.Members.IsJoint
                && member.Members.Voters.Contains(member.Id)
                && member.IsQuorum(id => id == member.Id || id == confirmer)
            )
        )
        {
            Answer(request, member.Log.Commit);
        }
        else
        {
            if (!IsRoundUnsent)
            {
                StartRound();
            }

            _waiting.Enqueue((request, member.Log.Commit, Round));
        }
    }

    public void Resume()
    {
        while (_postponed.TryDequeue(out var request))
        {
            Request(request);
        }
    }

    public void Release()
    {
        for (; _waiting.TryPeek(out var read) && read.Round <= Confirmed; _waiting.Dequeue())
        {
            Answer(read.Request, read.Index);
        }
    }

    private void Answer(Packet request, ulong index)
    {
        if (request.From == NodeId.None || request.From == member.Id)
        {
            member.Reads.Add(new(new(index), request.Context));
        }
        else
        {
            member.Send(request.From, new(MsgReadIndexResp, index) { Context = request.Context });
        }
    }
}
