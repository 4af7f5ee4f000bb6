using Wetware.Core;

namespace Wetware.Membership.Gossip;

/// <summary>
/// The record in which this node describes itself to the other members. It is signed ("sealed") again with a higher sequence number when
/// the node's profile (host name, labels and addresses) changes, when other members declare this node dead, and when a record of an earlier
/// run arrives. Invariant: the record in this node's own member list is the latest sealed one, until the node leaves.
/// </summary>
internal sealed class OwnRecord
{
    /// <summary>
    /// The maximum number of times that this node overrides a record which another process signed with the same key, by publishing a higher
    /// sequence number. If such records keep coming, they are not left over from an earlier run: the other process is still running.
    /// </summary>
    private const int JumpsMax = 3;

    private readonly NodeState _state;
    private readonly ISelf _self;
    private int _jumps;

    internal OwnRecord(NodeState state, ISelf self, SignedRecord first)
    {
        _state = state;
        _self = self;
        Latest = first;
        Since = state.Now;
        state.View.Set(first);
    }

    internal SignedRecord Latest { get; private set; }

    /// <summary>The time at which the latest record was signed.</summary>
    internal ulong Since { get; private set; }

    /// <summary>
    /// Whether another running process has the same key, and this node has lost the tie-break and stopped publishing records.
    /// </summary>
    internal bool HasYielded { get; private set; }

    /// <summary>Whether the record is so new that other members may not have it yet.</summary>
    internal bool IsYoung => _state.Now - Math.Min(_state.Now, Since) < (ulong)_state.Options.YoungMs;

    /// <summary>Seals the record with a higher number, and sends it to all members.</summary>
    internal void Reseal(ulong seq)
    {
        var sealedRecord = _self.Seal(seq, leave: false);
        Invariant.Check(sealedRecord.Tail == _state.Tail && sealedRecord.Supersedes(Latest));
        Latest = sealedRecord;
        Since = _state.Now;
        _state.View.Set(Latest);
        _state.Reconciler.Changed(_state.Now);
        _state.Tree.Push(Latest, _state.Tail, _state.Now);
        _state.Changes.Enqueue(new MemberChange(MemberChangeKind.Updated, Latest));
    }

    /// <summary>Sends the neighbours a record that announces that this node leaves.</summary>
    internal void Leave()
    {
        var goodbye = _self.Seal(Latest.Record.Seq + 1, leave: true);
        Invariant.Check(goodbye.IsLeave && goodbye.Tail == _state.Tail && goodbye.Supersedes(Latest));
        Latest = goodbye;
        foreach (var to in _state.Rings.Neighbours)
        {
            _state.SendQueue.Send(to, Latest);
        }
    }

    /// <summary>Handles a record with this node's own key: from an earlier run, or from another process that is running now.</summary>
    internal void Reflected(SignedRecord record)
    {
        if (record.Record.Server == Latest.Record.Server || !record.Supersedes(Latest))
        {
            return;
        }

        if (!record.IsLeave && ++_jumps > JumpsMax)
        {
            // Two running processes use the same key. The one with the higher server id (the id of its run, which is normally higher for a
            // later start) stops publishing; otherwise they would replace each other's records forever.
            _state.Counters.Conflicts++;
            HasYielded |= Latest.Record.Server > record.Record.Server;
        }

        if (!HasYielded)
        {
            Reseal(record.Record.Seq + 1);
        }
    }

    /// <summary>Refutes a report that this node is dead, by publishing a newer record.</summary>
    internal void Refute(ulong to, ulong seq)
    {
        if (HasYielded)
        {
            return;
        }

        if (seq >= Latest.Record.Seq)
        {
            _state.Counters.Refuted++;
            Reseal(seq + 1);
        }

        _state.SendQueue.Send(to, Latest);
        _state.SendQueue.Urgent(to);
    }

    /// <summary>Adds the hash of this node's member list to a probe, and the node's record if the receiver may not have it.</summary>
    internal void Introduce(ulong to, Frame frame)
    {
        Invariant.Check(to != _state.Tail);
        frame.Fingerprint = (uint)_state.View.Fingerprint;
        frame.ViewCount = (uint)_state.View.Count;
        var isUnknown = (IsYoung && !_state.Contacts.HeardAfter(to, Since)) || _state.Detector.IsDoubted(to);
        if (isUnknown && !frame.Records.Contains(Latest))
        {
            frame.Records.Add(Latest);
        }
    }
}
