using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Raft.Consensus;

namespace Wetware.Raft;

/// <summary>
/// The work that a node wants done. <see cref="RawNode.Ready"/> writes it to an object that the caller owns and reuses. Its content,
/// including the entries of its messages, is valid until the same object is filled again. So a caller that persists or applies in the
/// background needs one object for each Ready in progress.
/// <para>
/// Synchronous use: install <see cref="Snapshot"/>, append <see cref="Entries"/>, persist <see cref="HardState"/> (one
/// sync if <see cref="MustSync"/>), apply <see cref="CommittedEntries"/>, send <see cref="Messages"/>, then call
/// <see cref="RawNode.Advance"/>.
/// </para>
/// <para>
/// Asynchronous use: send <see cref="Messages"/> at once. If <see cref="NeedsAppend"/>, persist HardState, Snapshot and Entries in the
/// order of the Readys, and once they are durable deliver each of <see cref="AfterAppend"/>: pass those addressed to this node to its
/// <c>StepLocal</c> method, send the others. If <see cref="NeedsApply"/>, apply CommittedEntries in the order of the Readys and then pass
/// <see cref="AfterApply"/> to <c>StepLocal</c>. Appending and applying need no order between them.
/// </para>
/// </summary>
public sealed class Ready
{
    private OutgoingMessages _outgoing = new();
    private bool _isSynchronous;
    private List<ReadState> _readStates = [];

    /// <summary>Leader and role, if either changed.</summary>
    public SoftState? SoftState { get; internal set; }

    /// <summary>The hard state to persist; empty if it has not changed.</summary>
    public HardState HardState { get; internal set; }

    /// <summary>Whether the content must be synced. A new commit index alone need not be.</summary>
    public bool MustSync { get; internal set; }

    /// <summary>Entries to append. They replace the stored ones from the index of the first of these entries on.</summary>
    public ReadOnlyMemory<Entry> Entries { get; internal set; }

    /// <summary>A snapshot to install first. It replaces the whole log and the state machine's state.</summary>
    public Snapshot? Snapshot { get; internal set; }

    /// <summary>Entries to apply to the state machine, in order.</summary>
    public ReadOnlyMemory<Entry> CommittedEntries { get; internal set; }

    /// <summary>Messages to other members. Synchronous use sends them after persisting.</summary>
    public ReadOnlySpan<Message> Messages => _outgoing.Messages;

    /// <summary>In asynchronous use: messages to deliver once this Ready and the earlier ones are durable.</summary>
    public ReadOnlySpan<Message> AfterAppend => _isSynchronous ? default : _outgoing.AfterAppend;

    /// <summary>
    /// In asynchronous use: the message to pass to the node's <c>StepLocal</c> method once <see cref="CommittedEntries"/> have been
    /// applied.
    /// </summary>
    public Message AfterApply { get; internal set; }

    /// <summary>Answers to read index requests of this node.</summary>
    public ReadOnlySpan<ReadState> ReadStates => CollectionsMarshal.AsSpan(_readStates);

    /// <summary>Whether there is anything for the log: data to persist, or messages that wait for earlier data.</summary>
    public bool NeedsAppend => Entries.Length > 0 || !HardState.IsEmpty || Snapshot is not null || AfterAppend.Length > 0;

    /// <summary>Whether there is anything to apply.</summary>
    public bool NeedsApply => CommittedEntries.Length > 0;

    /// <summary>
    /// Releases the messages and entries once all work is done, so that their memory is not held until this object is filled again.
    /// </summary>
    public void ReleaseEntries() => _outgoing.Clear();

    /// <summary>Takes all waiting work from the core, which then counts as handed out.</summary>
    internal void Fill(RaftCore core, ref HardState shownHardState, ref SoftState shownSoftState, bool mayApplyUnstable)
    {
        _outgoing.Clear();
        _readStates.Clear();
        _isSynchronous = false;
        (_outgoing, _readStates) = core.Swap(_outgoing, _readStates);

        var (hardState, softState) = (core.HardState, core.SoftState);
        SoftState = softState == shownSoftState ? null : softState;
        HardState = default;
        if (hardState != shownHardState)
        {
            CheckSuccessor(shownHardState, hardState);
            HardState = hardState;
        }

        Entries = TakeEntries(core);
        MustSync = Entries.Length > 0 || hardState != shownHardState with { Commit = hardState.Commit };
        (shownHardState, shownSoftState) = (hardState, softState);

        var unstable = core.Log.Unstable;
        Snapshot = unstable.IsSnapshotInProgress ? null : unstable.Snapshot;
        CommittedEntries = core.Apply.Take(core.Log, mayApplyUnstable, _outgoing.Entries);
        AfterApply = NeedsApply
            ? new()
            {
                Type = MessageType.MsgStorageApplyResp,
                To = core.Id,
                From = LocalNodes.ApplyThread,
                Entries = CommittedEntries,
            }
            : default;
        if (NeedsAppend && (unstable.Count > 0 || Snapshot is not null))
        {
            Attest(core);
        }

        unstable.AcceptInProgress();
    }

    /// <summary>
    /// Prepares this Ready for synchronous use. Messages that wait for storage join <see cref="Messages"/> if they go to other members.
    /// Those for this node are collected for <see cref="RawNode.Advance"/>.
    /// </summary>
    internal void MakeSynchronous(List<Message> toAdvance, NodeId self)
    {
        foreach (ref readonly var message in _outgoing.AfterAppend)
        {
            if (message.To == self)
            {
                toAdvance.Add(message);
            }
            else
            {
                _outgoing.AddNow() = message;
            }
        }

        if (NeedsApply)
        {
            toAdvance.Add(AfterApply);
        }

        _isSynchronous = true;
    }

    /// <summary>
    /// Checks a hard state before it is stored: term and commit index never decrease, and a vote never changes within its term.
    /// </summary>
    private static void CheckSuccessor(in HardState before, in HardState after)
    {
        Invariant.Check(after.Term >= before.Term && after.Commit >= before.Commit);
        Invariant.Check(after.Term > before.Term || before.Vote == NodeId.None || after.Vote == before.Vote);
    }

    private ReadOnlyMemory<Entry> TakeEntries(RaftCore core)
    {
        var unstable = core.Log.Unstable;
        var count = (int)(unstable.End - unstable.InProgress);
        if (count == 0)
        {
            return default;
        }

        // A leader has usually just read the same entries for its followers.
        if (_outgoing.TryShareAll(unstable.InProgress, core.Log, count, out var shared))
        {
            return shared;
        }

        var start = _outgoing.Entries.Count;
        _outgoing.Entries.AddRange(unstable.Slice(unstable.InProgress, unstable.End));
        return _outgoing.Entries.Range(start, count);
    }

    /// <summary>
    /// Adds the message with which the caller will report to the consensus core that this Ready is durable. It names the last entry that is
    /// not durable yet, and the current term. The core ignores such a report from an older term, so each term needs its own.
    /// </summary>
    /// <remarks>
    /// Why a report from an older term is ignored:
    /// 1. Node 2 starts to write index 5 of term 2.
    /// 2. The leader of term 3 replaces that entry, and the leader of term 4 brings it back. Both writes wait behind the first.
    /// 3. The first write reports "index 5 of term 2", which matches the log in memory again.
    /// If the core then dropped its copy of the entry, it could read the entry of term 3 from the storage, which the second write puts
    /// there.
    /// </remarks>
    private void Attest(RaftCore core)
    {
        ref var message = ref _outgoing.AddAfterAppend();
        message.Type = MessageType.MsgStorageAppendResp;
        message.To = core.Id;
        message.From = LocalNodes.AppendThread;
        message.Term = core.Term;
        message.Snapshot = Snapshot;
        if (core.Log.Unstable.Count > 0)
        {
            message.Index = core.Log.LastIndex;
            message.LogTerm = core.Log.LastTerm;
        }
    }
}
