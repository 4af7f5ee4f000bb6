using Wetware.Core;
using Wetware.Host.Consensus.Snapshots;

namespace Wetware.Host.Consensus;

/// <summary>
/// A leader's part in a backup that shows all groups at one moment (a consistent cut). It pauses its group, and captures the state once all
/// groups have paused. Owned by the Raft loop.
/// </summary>
/// <remarks>
/// Let T be the moment at which the last group has paused. A linearizable read after T shows that the state has every entry that was
/// committed before T. <see cref="TryCapture"/> checks that it has none that was appended after T. So the cut does not rely on the length
/// of the pause, which only makes it likely that the check passes.
/// <para>
/// For example, a leader pauses with entries up to 20 in term 3, of which 18 are committed. States at 18, 19 and 20 all belong to a cut,
/// because no client can have seen 19 or 20 before T unless the read finds them committed. If the pause runs out and entry 21 is applied
/// first, the capture fails. It also fails if a new leader has replaced entry 20 by one of term 4.
/// </para>
/// </remarks>
internal sealed class GroupCut(RaftGroup group)
{
    private Step _step;
    private (LogIndex Index, Term Term) _end;

    // The captured state, until it is stored. Null if the latest snapshot already contains the same state.
    private CapturedState? _captured;

    private readonly TaskCompletionSource<bool> _stored = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private enum Step
    {
        New,
        Reserved,
        Paused,
        Captured,
        Storing,
        Ended,
    }

    /// <summary>The index of the captured state.</summary>
    public LogIndex Index { get; private set; }

    /// <summary>
    /// Completes with true once the captured state is stored as the latest snapshot, or with false if that will not happen.
    /// </summary>
    public Task<bool> Stored => _stored.Task;

    /// <summary>
    /// Keeps further snapshots from starting. Returns false while an earlier snapshot is still being written; the caller can then call it
    /// again.
    /// </summary>
    public bool Reserve()
    {
        if (_step == Step.New)
        {
            group.Snapshots.Reservations++;
            _step = Step.Reserved;
        }

        return !group.Snapshots.IsStoring;
    }

    /// <param name="until">When the pause ends by itself, on the Raft loop's clock.</param>
    /// <returns>False if this member does not lead, or the cut has ended.</returns>
    public bool TryPause(long until)
    {
        if (_step != Step.Reserved || group.Pause(until) is not { } end)
        {
            return false;
        }

        _end = end;
        _step = Step.Paused;
        return true;
    }

    /// <summary>
    /// Captures the state and ends the pause. Returns false if the state is not part of the cut. Must be called at the moment of a
    /// linearizable read that began after all groups had paused.
    /// </summary>
    public bool TryCapture()
    {
        var (index, term) = group.Applied;
        if (_step != Step.Paused || index > _end.Index || term > _end.Term || group.Snapshots.IsStoring)
        {
            End();
            return false;
        }

        group.Resume();
        Index = index;
        _captured = group.Snapshots.CaptureEarly(index, term);
        _step = Step.Captured;
        if (_captured is { Capture.BlocksCommands: true })
        {
            Store();
        }

        return true;
    }

    /// <summary>Starts to store the captured state, unless that has begun.</summary>
    public void Store()
    {
        if (_step < Step.Captured)
        {
            End();
        }

        if (_step != Step.Captured)
        {
            return;
        }

        _step = Step.Storing;
        group.Snapshots.Want(Index, snapshot => _stored.TrySetResult(snapshot?.Metadata.Index == Index));
        if (_captured is { } state)
        {
            _captured = null;
            group.Snapshots.Store(state);
        }
    }

    /// <summary>Ends the cut at any step: resumes the group, and releases the captured state and the reservation.</summary>
    public void End()
    {
        if (_step == Step.Paused)
        {
            group.Resume();
        }

        if (_captured is { } state)
        {
            _captured = null;
            group.Snapshots.Discard(state);
        }

        if (_step is not (Step.New or Step.Ended))
        {
            Invariant.Check(--group.Snapshots.Reservations >= 0);
        }

        _step = Step.Ended;
        _stored.TrySetResult(false);
    }
}
