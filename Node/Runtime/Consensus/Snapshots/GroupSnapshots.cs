using System.Buffers;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// The snapshots of a group: when one is due, its content, and how a leader's snapshot replaces the state. A snapshot contains the members
/// and the replicated state.
/// </summary>
internal sealed class GroupSnapshots
{
    /// <summary>
    /// A snapshot can count as early (taken before the log is long) only if the log has fewer bytes than this, or a caller such as a backup
    /// requests it. An early snapshot need not be smaller than the log. See <see cref="IReplicatedState.CaptureEarly"/>.
    /// </summary>
    private const long EarlyLogBytesMax = 8 << 20;

    /// <summary>The interval at which the size of the state is checked, in ticks.</summary>
    private const int MeasureTicks = 10;

    private readonly GroupId _id;
    private readonly RawNode _node;
    private readonly IReplicatedState _state;
    private readonly MemberDirectory _directory;
    private readonly ILogWriter _log;
    private readonly GroupSettings _settings;
    private readonly ILogger _logger;
    private readonly SnapshotPolicy _policy;
    private readonly SnapshotSizes _sizes;
    private readonly SnapshotRetry _retry;
    private readonly SnapshotTurn _turn = new();
    private readonly StateTrimmer _trimmer;
    private readonly CatchUpRetention _needs;
    private readonly List<(LogIndex From, Action<Snapshot?> Then)> _wanted = [];
    private Stage _stage;
    private uint _ticks;

    // The newest snapshot on the disk that the log uses.
    private Snapshot? _stored;

    // Whether that snapshot was loaded, so that the one before it may still be on the disk.
    private bool _mayHaveOlder;

    // The snapshot that is being written.
    private CapturedState? _writing;

    // The index of the newest snapshot, including one that is captured and not yet stored.
    private LogIndex _latest;

    // The last applied entry at the last call of MaybeStore.
    private LogIndex _applied;

    // The members at the last snapshot; null if that one failed. A placement group (any group except group 1) takes a new snapshot whenever
    // they change. Say node 3 deletes its replica at index 50, and gets the group back at 60. It ignores a snapshot at 40, which is from
    // before it left, so it can only catch up from a newer one.
    private ConfState? _members;

    public GroupSnapshots(
        GroupId id,
        RawNode node,
        IReplicatedState state,
        MemberDirectory directory,
        QuorumMonitor quorum,
        ILogWriter log,
        GroupSettings settings,
        ILogger logger
    )
    {
        _id = id;
        _node = node;
        _state = state;
        _directory = directory;
        _log = log;
        _settings = settings;
        _logger = logger;
        _policy = new(settings.SnapshotEntries, settings.LogBytesBeforeSnapshot);
        _sizes = new(id, state, log, _policy);
        _retry = new(log);
        _trimmer = new(id, state, log, settings.Heap);
        _needs = new(node, quorum);
        _members = node.ConfState;
    }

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

        /// <summary>The disk needs the room that a snapshot frees.</summary>
        Room,

        /// <summary>The last snapshot has failed, and only a successful one ends the health condition.</summary>
        Retry,
    }

    /// <summary>Whether a snapshot, a reload or a compaction of the state is in progress or expected.</summary>
    public bool IsBusy => IsBlocked || IsRequested || _turn.IsWaiting || _trimmer.IsBusy || _sizes.HoldsCompacted;

    /// <summary>Whether a state is captured and not yet stored. There can be one at a time.</summary>
    public bool IsStoring => _stage != Stage.Idle;

    /// <summary>The number of backups that are about to capture the state. While there is one, no other snapshot starts.</summary>
    public int Reservations { get; set; }

    /// <inheritdoc cref="SnapshotRetry.HasFailed"/>
    public bool HasFailed => _retry.HasFailed;

    // Whether a due snapshot must wait: for the one in progress, for a backup, or for the end of the pause after a failure.
    private bool IsBlocked => IsStoring || Reservations > 0 || _retry.IsPausing;

    private int TurnsToWait => _state.CaptureCanBlock && !_policy.IsOverdue(_sizes.LogBytes, _sizes.StateBytes) ? _policy.Rank : 0;

    private bool IsRequested => _wanted.Count > 0;

    // Whether the group is idle, and its replicated state holds far more memory than it needs.
    private bool IsSlack => _policy.IsAtRest && _trimmer.HasUnusedMemory(_sizes.StateBytes);

    // Whether the disk needs a snapshot. It waits for the end of a step of compaction, unless the log cannot.
    private bool FreesRoom =>
        (_sizes.Grant.WantsSnapshot || (_sizes.HoldsCompacted && _policy.AllowsIdleSnapshot))
        && (!_trimmer.IsCompacting || _log.IsCramped)
        && !_retry.HasJustFailed;

    public void Tick(LogIndex applied)
    {
        _retry.Tick();
        _turn.Tick();
        _policy.Tick(applied);
        var isMeasured = ++_ticks % MeasureTicks == 0;
        if (isMeasured || _log.IsTight || _sizes.HasOutgrownPlan)
        {
            _sizes.Plan(hasEntries: applied > _latest, _writing);
        }

        _trimmer.Tick(applied);
        if (_policy.SharedBytes > 0)
        {
            _needs.Tick();
        }

        if (!isMeasured)
        {
            return;
        }

        Trim();
        _policy.Sample(_sizes.StateBytes);
        _policy.Rank = Math.Max(0, _node.ConfState.Voters.IndexOf(_node.Id));
        if (_sizes.CatchUpBytes > 0 && !IsCovered(NeededNext(), _latest))
        {
            _sizes.CatchUpBytes = 0;
        }

        MaybeReload(applied);
    }

    /// <summary>Replaces the state by that of a snapshot, before the Raft loop has started.</summary>
    public void Load(Snapshot snapshot, IStoredBytes content) => Read(snapshot, content)();

    /// <summary>Applies a leader's snapshot that the log has just installed. It is read on another thread.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="then">Called on the Raft loop when the state is that of the snapshot.</param>
    public void Install(Snapshot snapshot, Action then) => _log.LoadSnapshot(_id, snapshot, content =>
        {
            var place = Read(snapshot, content);
            var bytes = content.Length;
            return () =>
            {
                place();
                Log.SnapshotInstalled(_logger, _id.Value, snapshot.Metadata.Index.Value, bytes);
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
    public void Check(Snapshot snapshot, Action<string?, TermHistory> then) => _log.LoadSnapshot(_id, snapshot, content =>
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
                    _state.Check(rest);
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
        var place = rest.Length == 0 ? rest.Dispose : _state.Load(rest);
        return () =>
        {
            _directory.Load(members);
            place();
            _turn.Cancel();
            _latest = snapshot.Metadata.Index;
            _sizes.RecordLoaded(bytes);
            _stored = snapshot;
            _mayHaveOlder = true;
            _members = _node.ConfState;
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
        if (_stored is { } stored && IsRequested && stored.Metadata.Index >= _wanted[0].From)
        {
            Answer(stored);
        }

        // Compaction changes the files of a state without an entry, so a snapshot can replace one at the same index.
        if (IsBlocked || (applied == _latest && (_stored is null || _trimmer.IsReloading || !(FreesRoom || _retry.IsDue))))
        {
            return;
        }

        var reason = FindReason(applied);
        if (reason == Reason.None || (reason is Reason.Size or Reason.Room && !_log.HasRoomForSnapshot(_sizes.OwnBytes)))
        {
            return;
        }

        var isLogLong = applied - _latest >= _settings.SnapshotEntries || _log.BytesOf(_id) >= EarlyLogBytesMax || FreesRoom;
        Store(Capture(applied, term, isEarly: !isLogLong || IsRequested));
    }

    private Reason FindReason(LogIndex applied) =>
        _node.NeedsNewerSnapshot ? Reason.NewMember
        : IsRequested ? Reason.Requested
        : _settings.IsPlaced && !ReferenceEquals(_members, _node.ConfState) ? Reason.MembersChanged
        : _policy.AllowsIdleSnapshot && IsSlack ? Reason.UnusedMemory
        : _turn.HasCome(IsDue(applied), TurnsToWait) ? Reason.Size
        : FreesRoom ? Reason.Room
        : _retry.IsDue ? Reason.Retry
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
        _writing = captured;
        var keep = _policy.Keep(_sizes.StateBytes).AtMost(_sizes.Grant.RetainedBytes);
        _policy.CountSnapshot();
        _log.StoreSnapshot(_id, captured.Metadata, captured.WriteTo, stored =>
        {
            _writing = null;
            _retry.Record(isStored: stored is not null);
            var isLatest = _latest == captured.Metadata.Index;
            Release(captured, Stage.Writing, isStored: stored is not null);
            if (stored is not null)
            {
                Adopt(captured, stored, keep);
            }
            else if (isLatest)
            {
                // Retry after a pause instead of waiting for the next entry. The group may be unable to commit another entry until a new
                // member has received this snapshot.
                _retry.Pause();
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
        _directory.Save(members);
        var capture = isEarly ? _state.CaptureEarly() : _state.Capture();
        var metadata = _stored?.Metadata.Index == applied ? _stored.Metadata : new(applied, term, _node.ConfState);
        var captured = new CapturedState(metadata, members.WrittenMemory, capture)
        {
            Previous = _latest,
            Bytes = _state.Bytes,
            OwnBytes = _sizes.OwnBytes,
            DiskUse = _state.DiskUse,
        };
        _latest = applied;
        _turn.Begin();
        Move(Stage.Idle, Stage.Captured);
        _members = _node.ConfState;
        return captured;
    }

    private void Release(CapturedState captured, Stage from, bool isStored)
    {
        if (isStored && captured.Capture.BlocksCommands)
        {
            _turn.End();
        }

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
        _sizes.RecordStored(captured, stored);
        _stored = _log.Offer(_id, stored, keep with { Needed = needed }) ? stored : _stored;
        _sizes.CatchUpBytes = IsCovered(needed, stored.Metadata.Index) ? Math.Max(0, _log.BytesOf(_id) - keep.Bytes) : 0;
    }

    /// <summary>Deletes what the stored snapshot has replaced, without waiting for the next one.</summary>
    private void Trim()
    {
        if (!IsStoring && _stored is { } stored && (_mayHaveOlder || _log.BytesOf(_id) > _sizes.Grant.RetainedBytes))
        {
            _mayHaveOlder = false;
            _log.Trim(_id, stored, new(Entries: ulong.MaxValue, _sizes.Grant.RetainedBytes));
            _sizes.CatchUpBytes = Math.Min(_sizes.CatchUpBytes, _sizes.Grant.RetainedBytes);
        }
    }

    /// <summary>
    /// Reloads the stored state if the current one uses much more memory than necessary. If the last snapshot is older than the state, a
    /// new one is due first.
    /// </summary>
    private void MaybeReload(LogIndex applied)
    {
        if (IsSlack && !IsStoring && !_trimmer.IsReloading && _stored is { } stored && stored.Metadata.Index == applied)
        {
            _trimmer.Reload(stored, CanReplaceState);
        }
    }

    /// <summary>
    /// Whether a reloaded snapshot can take the place of the state. It cannot if an entry was applied or a snapshot has begun during the
    /// load. A later tick then tries again.
    /// </summary>
    private bool CanReplaceState(Snapshot loaded) => _applied == loaded.Metadata.Index && !IsStoring;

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

        _sizes.Measure();
        return Holds();

        bool Holds() =>
            _policy.IsDue(applied - _latest, _sizes.LogBytes, _sizes.StateBytes, _trimmer.IsCompacting ? 0 : _sizes.SnapshotBytes);
    }

    private LogIndex NeededNext() => _needs.FindNext(isLarge: _policy.SharedBytes > Limits.LogBytesForSharedMax);

    /// <summary>Whether a member needs an entry that a snapshot covers, so that the log keeps it only for that member.</summary>
    private static bool IsCovered(LogIndex needed, LogIndex snapshot) => needed != LogIndex.Zero && needed <= snapshot;
}
