using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>The proposals that have arrived since the last append. They are appended to the log together, or not at all.</summary>
internal sealed class ProposalBatch(RawNode node, PendingProposals pending, DiskReserve reserve, EntryMemory memory)
{
    /// <summary>
    /// Once the waiting commands total this many bytes, they are proposed without waiting for more, because writing them takes longer than
    /// a sync.
    /// </summary>
    private const int GatheredBytesMax = 128 << 10;

    private readonly List<Proposal> _arrived = [];
    private Entry[] _batch = [];
    private long _bytes;

    public bool IsEmpty => _arrived.Count == 0;

    /// <summary>
    /// Whether the batch should wait until the earlier entries are committed, because it is too small to be worth its own packets and
    /// syncs.
    /// </summary>
    public bool CanWaitForCommit =>
        _bytes < GatheredBytesMax && node.SoftState.Role == Role.Leader && node.HardState.Commit < node.LastIndex;

    public void Add(Proposal proposal)
    {
        _bytes = (IsEmpty ? 0 : _bytes) + proposal.Command.Length;
        _arrived.Add(proposal);
    }

    /// <summary>Adds a command that must precede the others.</summary>
    public void Prepend(Proposal proposal) => _arrived.Insert(0, proposal);

    /// <summary>
    /// Appends the waiting proposals to the log. Those that the Raft core does not accept end as dropped, and are never applied.
    /// </summary>
    /// <param name="time">The time with which all of them are stamped.</param>
    /// <param name="refusal">Why this member serves no client; null if it does.</param>
    public void Propose(ulong time, HealthCondition? refusal)
    {
        if (refusal is not null)
        {
            End(Outcome.Refused(refusal.Message));
        }
        else if (reserve.IsInUse)
        {
            RefuseWithoutRoom();
        }
        else
        {
            DropBeyond(reserve.BurstBytesMax);
        }

        if (IsEmpty)
        {
            return;
        }

        // An idle group sends no heartbeats, so it may have lost its leader unnoticed. Wake the group, so that it detects a missing leader.
        node.Wake();
        var batch = node.SoftState.Role == Role.Leader ? Fill(time) : default;
        var isTaken = !batch.IsEmpty && node.Propose(batch) == StepResult.Ok;
        var index = new Core.LogIndex(node.LastIndex.Value - (ulong)_arrived.Count);
        foreach (var proposal in _arrived)
        {
            if (isTaken)
            {
                index = index.Next;
                proposal.Index = index;
                pending.Add(proposal);
            }
            else
            {
                proposal.Complete(Outcome.Dropped(Refusal()));
                proposal.Release();
            }
        }

        _arrived.Clear();
        batch.Span.Clear();
    }

    /// <summary>Ends all waiting proposals with the same outcome.</summary>
    public void End(in Outcome outcome)
    {
        foreach (var proposal in _arrived)
        {
            proposal.Complete(outcome);
            proposal.Release();
        }

        _arrived.Clear();
    }

    private void DropBeyond(long bytesMax)
    {
        while (_bytes > bytesMax && _arrived is [_, .., var last])
        {
            _arrived.RemoveAt(_arrived.Count - 1);
            _bytes -= last.Command.Length;
            last.Complete(Outcome.Dropped("the disk is too full for so many commands at once"));
            last.Release();
        }
    }

    private void RefuseWithoutRoom()
    {
        var bytes = 0L;
        _arrived.RemoveAll(proposal =>
        {
            var size = EntryHeader.Bytes + proposal.Command.Length;
            if (reserve.WhyNot(proposal.Command, bytes + size) is not { } why)
            {
                bytes += size;
                return false;
            }

            proposal.Complete(
                reserve.WillHaveRoom(proposal.Command) ? Outcome.Dropped(why) : Outcome.Refused(why) with { IsFull = reserve.IsFull }
            );
            proposal.Release();
            return true;
        });
    }

    private Memory<Entry> Fill(ulong time)
    {
        if (_batch.Length < _arrived.Count)
        {
            _batch = new Entry[Math.Max(16, (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)_arrived.Count))];
        }

        for (var i = 0; i < _arrived.Count; i++)
        {
            var proposal = _arrived[i];
            var payload = memory.Take(node.LastIndex.Next + (ulong)i, EntryHeader.Bytes + proposal.Command.Length);
            proposal.Header.Write(payload.Span);
            EntryHeader.Stamp(payload.Span, time);
            proposal.Command.CopyTo(payload[EntryHeader.Bytes..]);
            _batch[i] = new Entry(payload);
        }

        return _batch.AsMemory(0, _arrived.Count);
    }

    private string Refusal() =>
        node.SoftState.Role != Role.Leader ? "this node does not lead"
        : node.Transferee != Core.NodeId.None ? "the leadership is being transferred"
        : "the leader has too many uncommitted entries";
}
