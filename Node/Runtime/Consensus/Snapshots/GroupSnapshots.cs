using System.Buffers;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// The snapshots of a group: when one is due, its content, and how a leader's snapshot replaces the state. A snapshot contains the members
/// and the replicated state.
/// </summary>
internal sealed class GroupSnapshots(
    GroupId id,
    RawNode node,
    IReplicatedState state,
    MemberDirectory directory,
    ILogWriter log,
    GroupSettings settings,
    ILogger logger
)
{
    /// <summary>The number of ticks before a snapshot that could not be written is tried again.</summary>
    private const int PauseTicks = 10;

    /// <summary>
    /// The number of ticks after which a failed snapshot is retried even if no snapshot is due, so that the health condition for the
    /// failure ends once the disk is repaired. The time doubles with each failure, from ten seconds to five minutes at the default tick.
    /// </summary>
    private const int RetryTicksMin = 200;
    private const int RetryTicksMax = 6_000;

    /// <summary>The minimum number of bytes that a snapshot must free to be worth writing on a full disk.</summary>
    private const long FreedBytesMin = 1 << 20;

    /// <summary>
    /// A snapshot can count as early (taken before the log is long) only if the log has fewer bytes than this, or a caller such as a backup
    /// requests it. An early snapshot need not be smaller than the log. See <see cref="IReplicatedState.CaptureEarly"/>.
    /// </summary>
    private const long EarlyLogBytesMax = 8 << 20;

    /// <summary>The interval at which the size of the state is checked, in ticks.</summary>
    private const int MeasureTicks = 10;

    private readonly SnapshotPolicy _policy = new(settings.SnapshotEntries, settings.LogBytesBeforeSnapshot);
    private readonly List<(LogIndex From, Action<Snapshot?> Then)> _wanted = [];
    private readonly CatchUpRetention _needs = new(node);
    private Snapshot? _stored;
    private LogIndex _applied;
    private bool _isRenewing;
    private long _renewedBytes;

    // The index of the newest snapshot, including one that is captured and not yet stored.
    private LogIndex _latest;
    private long _latestBytes;
    private long _stateBytes;

    // The bytes that the last snapshot wrote to its own file, without the payload files that it only refers to.
    private long _writtenBytes;

    // Bytes of the log that are kept only for members that are catching up. Another snapshot would not remove them.
    private long _lentBytes;
    private LogIndex _appliedAtTick;
    private bool _isCompacting;
    private uint _ticks;
    private Stage _stage;
    private int _pause;
    private int _retryTicks;
    private uint _failedAt;

    // The members at the last snapshot; null if that one failed. A placement group (any group except group 1) takes a new snapshot whenever
    // they change. Say node 3 deletes its replica at index 50, and gets the group back at 60. It ignores a snapshot at 40, which is from
    // before it left, so it can only catch up from a newer one.
    private ConfState? _members = node.ConfState;

    /// <summary>
    /// How far the next snapshot has come. Invariant: there is at most one, because the replicated state allows one capture at a time.
    /// </summary>
    private enum Stage
    {
        /// <summary>No snapshot is in progress.</summary>
        Idle,

        /// <summary>The state is captured. <see cref="Store"/> or <see cref="Discard"/> must follow.</summary>
        Captured,

        /// <summary>Another thread writes the captured state.</summary>
        Writing,
    }

    /// <summary>Why a snapshot is taken.</summary>
    private enum Reason
    {
        None,

        /// <summary>A new member needs a snapshot whose configuration contains it.</summary>
        NewMember,

        /// <summary>A caller of <see cref="Want"/> waits.</summary>
        Requested,

        /// <summary>The members of a placement group have changed since the last snapshot.</summary>
        MembersChanged,

        /// <summary>
        /// The group is idle, and its replicated state holds far more memory than it needs. Loading a snapshot will free that.
        /// </summary>
        UnusedMemory,

        /// <summary>The log, or the last snapshot, is large in comparison with the state.</summary>
        Size,

        /// <summary>The disk is full, and a snapshot frees room.</summary>
        DiskFull,

        /// <summary>The last snapshot has failed, and only a successful one ends the health condition.</summary>
        Retry,
    }

    /// <summary>Whether a snapshot, a reload or a compaction of the state is in progress or expected.</summary>
    public bool IsBusy => IsStoring || _isRenewing || _isCompacting || _pause > 0 || _wanted.Count > 0 || Reservations > 0;

    /// <summary>Whether a state is captured and not yet stored. There can be one at a time.</summary>
    public bool IsStoring => _stage != Stage.Idle;

    /// <summary>The number of backups that are about to capture the state. While there is one, no other snapshot starts.</summary>
    public int Reservations { get; set; }

    /// <summary>Whether the last snapshot could not be stored. Other threads may read an old value.</summary>
    public bool HasFailed { get; private set; }

    private bool IsRetryDue => HasFailed && log.Trouble == DiskFault.None && _ticks - _failedAt >= _retryTicks;

    // Whether the group is idle and its replicated state holds far more memory than it needs, as after the state has shrunk.
    private bool IsSlack =>
        _policy.IsAtRest
        && state.SharedBytes == 0
        && _stateBytes <= Limits.TrimStateBytesMax
        && state.BytesHeld > Math.Max((4 * _stateBytes) + Limits.StateBytesIdleMax, 2 * _renewedBytes);

    // Whether the disk is full and a new snapshot would free room: the stored data is much larger than the state, or the log is larger than
    // what the snapshot would write. If the log has no room left to continue, any log above FreedBytesMin is enough.
    private bool FreesRoom =>
        log.Trouble == DiskFault.Full
        && !_isCompacting
        && (
            Garbage(_latestBytes) > state.Bytes / 4
            // Snapshots refer to shared payloads instead of copying them, so those bytes add little to the cost of a snapshot.
            || Garbage(_policy.StoredStateBytes) > ((state.Bytes - state.SharedBytes) / 4) + (state.SharedBytes / 32)
            || log.BytesOf(id) - _lentBytes - FreedBytesMin > (log.IsCramped ? 0 : 2 * (state.Bytes - state.SharedBytes))
        );

    public void Tick(LogIndex applied)
    {
        _pause = Math.Max(0, _pause - 1);
        _policy.Tick(applied);
        Compact(applied);
        if (_policy.SharedBytes > 0)
        {
            _needs.Tick();
        }

        if (++_ticks % MeasureTicks == 0)
        {
            Measure();
            _policy.Sample(_stateBytes);
            _policy.Rank = Math.Max(0, node.ConfState.Voters.IndexOf(node.Id));
            _lentBytes = _lentBytes > 0 && NeededNext() is var needed && needed != LogIndex.Zero && needed <= _latest ? _lentBytes : 0;
            MaybeRenew(applied);
        }
    }

    private long Garbage(long storedBytes) => storedBytes + log.BytesOf(id) - _lentBytes - state.Bytes - FreedBytesMin;

    private void Measure()
    {
        _stateBytes = state.Bytes;
        _policy.SharedBytes = state.SharedBytes;
        var written = _stateBytes - _policy.SharedBytes;
        log.ExpectSnapshot(id, written, written - _writtenBytes);
    }

    /// <summary>
    /// Lets the replicated state free unused memory and disk: one step in each tick, or several if no entry was applied since the last
    /// tick.
    /// </summary>
    private void Compact(LogIndex applied)
    {
        _isCompacting = state.Compact();
        for (var step = 1; _isCompacting && applied == _appliedAtTick && step < Limits.CompactionsPerTick; step++)
        {
            _isCompacting = state.Compact();
        }

        _appliedAtTick = applied;
    }

    /// <summary>Replaces the state by that of a snapshot, before the Raft loop has started.</summary>
    public void Load(Snapshot snapshot, IStoredBytes content) => Read(snapshot, content)();

    /// <summary>Applies a leader's snapshot that the log has just installed. It is read on another thread.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="then">Called on the Raft loop when the state is that of the snapshot.</param>
    public void Install(Snapshot snapshot, Action then) => log.LoadSnapshot(id, snapshot, content =>
        {
            var place = Read(snapshot, content);
            var bytes = content.Length;
            return () =>
            {
                place();
                Log.SnapshotInstalled(logger, id.Value, snapshot.Metadata.Index.Value, bytes);
                then();
            };
        });

    /// <summary>
    /// Reads a received snapshot on another thread, before it replaces anything. This checks that the snapshot can be loaded. A valid
    /// checksum is not enough, because a faulty leader computes it over its faulty data. After installing such a snapshot, this node could
    /// neither continue nor restart.
    /// </summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="then">
    /// Called on the Raft loop, with the reason if the snapshot is unusable, and with the snapshot's history of terms.
    /// </param>
    public void Check(Snapshot snapshot, Action<string?, TermHistory> then) => log.LoadSnapshot(id, snapshot, content =>
        {
            string? reason = null;
            var members = new MemberDirectory();
            try
            {
                members.Load(MemberDirectory.Cut(content, out var rest));
                if (rest.Length == 0)
                {
                    rest.Dispose();
                }
                else
                {
                    state.Check(rest);
                }
            }
            catch (InvalidDataException failure)
            {
                content.Dispose();
                reason = failure.Message;
            }

            return () => then(reason, members.Terms);
        });

    private Action Read(Snapshot snapshot, IStoredBytes content)
    {
        var members = MemberDirectory.Cut(content, out var rest);
        var bytes = content.Length;
        // The snapshot of a new group, or of a group that has left this node, contains only the members and no state.
        var place = rest.Length == 0 ? rest.Dispose : state.Load(rest);
        return () =>
        {
            directory.Load(members);
            place();
            _latest = snapshot.Metadata.Index;
            _latestBytes = bytes;
            _writtenBytes = state.Bytes - state.SharedBytes;
            Measure();
            _policy.StoredStateBytes = _stateBytes;
            _stored = snapshot;
            _members = node.ConfState;
        };
    }

    /// <summary>Requests a snapshot at or after an index. An existing snapshot is used if it is recent enough.</summary>
    /// <param name="from">The index, which must have been applied.</param>
    /// <param name="then">Called on the Raft loop with the snapshot; null if it could not be written.</param>
    public void Want(LogIndex from, Action<Snapshot?> then) => _wanted.Add((from, then));

    private void Answer(Snapshot? stored)
    {
        foreach (var (from, then) in _wanted.ToArray())
        {
            if (stored is null || stored.Metadata.Index >= from)
            {
                _wanted.Remove((from, then));
                then(stored);
            }
        }
    }

    /// <summary>Stores a snapshot if one is due. The state is captured here and written on another thread.</summary>
    public void MaybeStore(LogIndex applied, Term term)
    {
        _applied = applied;
        if (_stored is { } stored && _wanted.Count > 0 && stored.Metadata.Index >= _wanted[0].From)
        {
            Answer(stored);
        }

        if (IsStoring || _pause > 0 || applied == _latest || Reservations > 0)
        {
            return;
        }

        if (FindReason(applied) == Reason.None)
        {
            return;
        }

        var isLogLong = applied - _latest >= settings.SnapshotEntries || log.BytesOf(id) >= EarlyLogBytesMax || FreesRoom;
        Store(Capture(applied, term, isEarly: !isLogLong || _wanted.Count > 0));
    }

    private Reason FindReason(LogIndex applied) =>
        node.NeedsNewerSnapshot ? Reason.NewMember
        : _wanted.Count > 0 ? Reason.Requested
        : settings.IsPlaced && !ReferenceEquals(_members, node.ConfState) ? Reason.MembersChanged
        : _policy.AllowsIdleSnapshot && IsSlack ? Reason.UnusedMemory
        : IsDue(applied) ? Reason.Size
        : FreesRoom ? Reason.DiskFull
        : IsRetryDue ? Reason.Retry
        : Reason.None;

    private void Move(Stage from, Stage to)
    {
        Invariant.Check(_stage == from);
        _stage = to;
    }

    /// <summary>Captures the state for a backup, which must <see cref="Store"/> or <see cref="Discard"/> it.</summary>
    /// <returns>Null if the latest snapshot already contains the current state.</returns>
    public CapturedState? CaptureEarly(LogIndex applied, Term term) => applied == _latest ? null : Capture(applied, term, isEarly: true);

    /// <summary>Writes a captured state on another thread.</summary>
    public void Store(CapturedState captured)
    {
        Move(Stage.Captured, Stage.Writing);
        var keep = _policy.Keep(_stateBytes);
        keep = FreesRoom ? keep with { Bytes = FreedBytesMin / 4 } : keep;
        var hasBorrowed =
            HasFailed
            && FreesRoom
            && log.TryBorrowRoom(id, captured.OwnBytes, FreedBytesMin + Math.Min(captured.Bytes - _latestBytes, captured.OwnBytes));
        _policy.CountSnapshot();
        log.StoreSnapshot(id, captured.Metadata, captured.WriteTo, stored =>
        {
            _retryTicks = HasFailed && log.Trouble == DiskFault.None ? Math.Min(2 * _retryTicks, RetryTicksMax) : RetryTicksMin;
            _failedAt = _ticks;
            HasFailed = stored is null;
            var isLatest = _latest == captured.Metadata.Index;
            Release(captured, Stage.Writing, isStored: stored is not null);
            if (hasBorrowed)
            {
                log.ReturnRoom(hasHelped: !HasFailed);
            }

            if (stored is not null)
            {
                Adopt(captured, stored, keep);
            }
            else if (isLatest)
            {
                // Retry after a pause instead of waiting for the next entry. The group may be unable to commit another entry until a new
                // member has received this snapshot.
                _pause = PauseTicks;
                Answer(null);
            }
        });
    }

    /// <summary>Drops a captured state that is not to be stored.</summary>
    public void Discard(CapturedState captured) => Release(captured, Stage.Captured, isStored: false);

    private CapturedState Capture(LogIndex applied, Term term, bool isEarly)
    {
        Invariant.Check(_stage == Stage.Idle);
        var members = new ArrayBufferWriter<byte>();
        directory.Save(members);
        var capture = isEarly ? state.CaptureEarly() : state.Capture();
        var captured = new CapturedState(new(applied, term, node.ConfState), members.WrittenMemory, capture)
        {
            Previous = _latest,
            Bytes = state.Bytes,
            OwnBytes = state.Bytes - state.SharedBytes,
        };
        _latest = applied;
        Move(Stage.Idle, Stage.Captured);
        _members = node.ConfState;
        return captured;
    }

    private void Release(CapturedState captured, Stage from, bool isStored)
    {
        captured.Capture.Dispose();
        Move(from, Stage.Idle);

        // A snapshot that is not stored no longer counts as the newest, unless a newer one has arrived. Say the state at 50 is captured,
        // the leader's snapshot at 80 is installed, and then the write of 50 fails. The newest index must stay 80.
        if (!isStored && _latest == captured.Metadata.Index)
        {
            _latest = captured.Previous;
            _members = null;
        }
    }

    private void Adopt(CapturedState captured, Snapshot stored, LogRetention keep)
    {
        Invariant.Check(stored.Metadata.Index == captured.Metadata.Index);
        var needed = NeededNext();
        _policy.StoredStateBytes = captured.Bytes;
        _writtenBytes = captured.OwnBytes;
        _stored = log.Offer(id, stored, keep with { Needed = needed }) ? stored : _stored;
        _lentBytes = needed != LogIndex.Zero && needed <= captured.Metadata.Index ? Math.Max(0, log.BytesOf(id) - keep.Bytes) : 0;
        _latestBytes = SnapshotReference.TryDecode(stored.Data.Span, out var reference) ? reference.Bytes : 0;
    }

    /// <summary>
    /// Reloads the stored state if the current one uses much more memory than necessary. If the last snapshot is older than the state, a
    /// new one is due first.
    /// </summary>
    private void MaybeRenew(LogIndex applied)
    {
        if (!IsSlack || IsStoring || _isRenewing || _stored is not { } stored || stored.Metadata.Index != applied)
        {
            return;
        }

        _isRenewing = true;
        log.LoadSnapshot(id, stored, content =>
        {
            _ = MemberDirectory.Cut(content, out var rest);
            var place = state.Load(rest);
            return () =>
            {
                _isRenewing = false;
                if (_applied != stored.Metadata.Index || IsStoring)
                {
                    // An entry was applied or a snapshot has begun during the load, so the loaded state is dropped. A later tick tries
                    // again.
                    return;
                }

                var digest = state.Digest;
                place();
                Invariant.Check(state.Digest == digest);
                _renewedBytes = state.BytesHeld;
                settings.Heap?.Compact();
            };
        });
    }

    /// <summary>
    /// Whether the policy asks for a snapshot. If it does, the state is measured again and the policy is asked once more, because an
    /// outdated, smaller size of the state makes the log look too large.
    /// </summary>
    private bool IsDue(LogIndex applied)
    {
        if (!Holds())
        {
            return false;
        }

        Measure();
        return Holds();

        bool Holds() => _policy.IsDue(applied - _latest, log.BytesOf(id) - _lentBytes, _stateBytes, _isCompacting ? 0 : _latestBytes);
    }

    private LogIndex NeededNext() => _needs.FindNext(isLarge: _policy.SharedBytes > Limits.LogBytesForSharedMax);
}
