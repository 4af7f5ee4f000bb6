using System.Runtime.InteropServices;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>The proposals that have arrived since the last append. They are appended to the log together, up to the first that must wait for earlier copies.</summary>
internal sealed class ProposalBatch(RawNode node, PendingProposals pending, DiskReserve reserve, CopyLimiter copies, EntryMemory memory)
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

    /// <summary>Whether the last call of <see cref="Propose"/> has left proposals that wait for the <see cref="CopyLimiter"/>.</summary>
    public bool IsHeld { get; private set; }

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
    public void Prepend(Proposal proposal)
    {
        _bytes = (IsEmpty ? 0 : _bytes) + proposal.Command.Length;
        _arrived.Insert(0, proposal);
    }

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

        var count = CountAdmitted();
        IsHeld = count < _arrived.Count;
        if (count == 0)
        {
            return;
        }

        // An idle group sends no heartbeats, so it may have lost its leader unnoticed. Wake the group, so that it detects a missing leader.
        node.Wake();
        var batch = node.SoftState.Role == Role.Leader ? Fill(time, count) : default;
        var isTaken = !batch.IsEmpty && node.Propose(batch) == StepResult.Ok;
        var index = new Core.LogIndex(node.LastIndex.Value - (ulong)count);
        foreach (var proposal in CollectionsMarshal.AsSpan(_arrived)[..count])
        {
            _bytes -= proposal.Command.Length;
            if (isTaken)
            {
                index = index.Next;
                proposal.Index = index;
                proposal.Term = node.HardState.Term;
                pending.Add(proposal);
            }
            else
            {
                proposal.Complete(Outcome.Dropped(Refusal()));
                proposal.Release();
            }
        }

        _arrived.RemoveRange(0, count);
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

    /// <summary>Refuses the proposals whose copies do not fit, and returns how many of the others can go now.</summary>
    private int CountAdmitted()
    {
        if (node.SoftState.Role != Role.Leader)
        {
            return _arrived.Count;
        }

        var count = 0;
        while (count < _arrived.Count && copies.TryAdmit(_arrived[count].Command, node.LastIndex.Next + (ulong)count, out var refusal))
        {
            if (refusal is { } outcome)
            {
                var refused = _arrived[count];
                _arrived.RemoveAt(count);
                _bytes -= refused.Command.Length;
                refused.Complete(outcome);
                refused.Release();
            }
            else
            {
                count++;
            }
        }

        return count;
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

            _bytes -= proposal.Command.Length;
            proposal.Complete(
                reserve.WillHaveRoom(proposal.Command) ? Outcome.Dropped(why) : Outcome.Refused(why) with { IsFull = reserve.IsFull }
            );
            proposal.Release();
            return true;
        });
    }

    private Memory<Entry> Fill(ulong time, int count)
    {
        if (_batch.Length < count)
        {
            _batch = new Entry[Math.Max(16, (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)count))];
        }

        for (var i = 0; i < count; i++)
        {
            var proposal = _arrived[i];
            var payload = memory.Take(node.LastIndex.Next + (ulong)i, EntryHeader.Bytes + proposal.Command.Length);
            proposal.Header.Write(payload.Span);
            EntryHeader.Stamp(payload.Span, time);
            proposal.Command.CopyTo(payload[EntryHeader.Bytes..]);
            _batch[i] = new Entry(payload);
        }

        return _batch.AsMemory(0, count);
    }

    private string Refusal() =>
        node.SoftState.Role != Role.Leader ? "this node does not lead"
        : node.Transferee != Core.NodeId.None ? "the leadership is being transferred"
        : "the leader has too many uncommitted entries";
}
