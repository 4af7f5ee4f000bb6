using System.Buffers;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol.Health;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// Connects the Raft loop to the write-ahead log. The Raft loop adds each job (the new entries and hard state of one group) to the open
/// batch, and another thread writes and syncs one batch at a time. Jobs that arrive during a sync share the next one (group commit).
/// </summary>
/// <remarks>
/// Invariants:
/// 1. Jobs return to their groups in the order of their arrival. Each group checks this by <see cref="AppendJob.Number"/>.
/// 2. A job that must be synced returns only when all records up to its own are durable. Only then does its group send its vote or
///    acknowledgement.
/// 3. The disk thread runs at most one task, a flush or a reclaim.
/// 4. A crash after any record leaves a hard state that fits the entries before it (see <see cref="ReadyWriter"/>).
/// </remarks>
internal sealed class LogWriter : ILogWriter
{
    /// <summary>The pause in ticks after a reclaim (deletion of unneeded log segments) that found no disk space.</summary>
    private const int PauseTicks = 200;

    /// <summary>The interval at which the disk space and the presence of the files are checked, in ticks.</summary>
    private const int LookTicks = 20;

    private readonly WriteAheadLog _log;
    private readonly ILogScheduler _work;
    private readonly ILogger _logger;
    private readonly DiskMonitor _disk;
    private readonly SnapshotSaver _saver;
    private readonly Action _runFlush;
    private readonly Action _runReclaim;
    private readonly Dictionary<GroupId, SpaceDemand> _demands = [];

    // The batch that the Raft loop is filling, and the one that the disk thread is writing. They swap when a flush begins.
    // Invariant: the closed batch is empty unless a flush is running.
    private Batch _open = new();
    private Batch _closed = new();

    private DiskTask _running;

    // The outcome of the running task. The disk thread writes it, and the Raft loop reads it in Flushed.
    private bool _hasReclaimed;
    private Exception? _failure;

    private uint _ticks;
    private uint _flushedAt;
    private uint? _compactedAt;
    private int _ticksUntilReclaim;
    private bool _isFileCheckDue;

    // Whether a group has reported far more data since the last look.
    private bool _hasGrown;

    // The appended bytes that were flushed in the current interval of LookTicks, and in the previous one.
    private (long Current, long Last) _recentBytes;

    public LogWriter(WriteAheadLog log, ILogScheduler work, ILogger logger)
    {
        _log = log;
        _work = work;
        _logger = logger;
        _disk = new DiskMonitor(logger);
        _saver = new(log.Snapshots, work, logger);
        _runFlush = RunFlush;
        _runReclaim = RunReclaim;
    }

    /// <summary>What the disk thread is doing. <see cref="Start"/> begins a task, and <see cref="Flushed"/> ends it.</summary>
    private enum DiskTask : byte
    {
        None,

        /// <summary>It writes and syncs the closed batch.</summary>
        Flush,

        /// <summary>It saves the log's metadata for all groups, and deletes the segments that none of them needs.</summary>
        Reclaim,
    }

    public SnapshotStore Snapshots => _log.Snapshots;

    public LogSpace Space => _disk.Space;

    public DiskFault Trouble => _disk.Trouble;

    public long FreeBytes => _log.Room.FreeBytes;

    public long ReserveBytes => _log.Room.UsableBytes;

    public bool IsCramped => _log.Room.IsCramped;

    public bool IsTight { get; private set; }

    public long LackingBytes { get; private set; }

    public bool LacksFiles { get; private set; }

    public long SurplusBytes => _log.Room.Plan.SurplusBytes;

    public LimitUse Use { get; private set; }

    public bool IsMakingRoom => _saver.Count > 0 || _ticks - _compactedAt < 2 * LookTicks;

    public SpaceGrant Plan(GroupId group, in SpaceDemand demand)
    {
        _hasGrown |= demand.StateBytes - _demands.GetValueOrDefault(group).StateBytes >= Limits.UnplannedBytesMax;
        _demands[group] = demand;
        return _log.Room.Plan.GrantTo(demand, Snapshots.Parts.IsCompacting);
    }

    public bool HasRoomForSnapshot(long bytes) => _log.Room.Plan.HasRoomBeside(_saver.Count, bytes);

    public void Append(AppendJob job)
    {
        var ready = job.Ready;
        ReadyWriter.Write(_log.Group(job.Group.Id), ready);
        _open.Jobs.Add(job);
        _open.MustSync |= ready.MustSync || ready.Snapshot is not null;
        if (IsTight && _log.Room.IsLookDue)
        {
            Look();
        }
    }

    public void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then) =>
        _saver.Save(group, metadata, write, then);

    public bool Offer(GroupId group, Snapshot stored, LogRetention keep)
    {
        var log = _log.Group(group);
        if (log.LatestSnapshot is { } newer && newer.Metadata.Index > stored.Metadata.Index)
        {
            // A leader's newer snapshot is already in use.
            return false;
        }

        log.Offer(stored);
        Trim(group, stored, keep);
        _open.IsFlushDue = true;
        return true;
    }

    public void Trim(GroupId group, Snapshot stored, LogRetention keep)
    {
        var log = _log.Group(group);
        if (log.LatestSnapshot?.Metadata.Index != stored.Metadata.Index)
        {
            return;
        }

        var keepFrom = keep.From(stored.Metadata.Index, log);
        if (keepFrom > log.FirstIndex && keepFrom <= log.LastIndex)
        {
            log.Compact(keepFrom.Previous);
            _compactedAt = _ticks;
            _open.IsFlushDue = true;
        }

        _log.Snapshots.Prune(log);
    }

    /// <summary>
    /// Replaces the log and the snapshot of a stopped group. Its hard state stays, so that it cannot vote twice in a term.
    /// </summary>
    public void Replace(GroupLog group, Snapshot stored)
    {
        group.Install(stored);
        _open.Replaced.Add(group);
        _demands.Remove(group.Id);
        _open.IsFlushDue = true;
    }

    public long BytesOf(GroupId group) => _log.Group(group).Bytes;

    public LogIndex FirstCached(GroupId group) => _log.Group(group).FirstCached;

    public LogPosition PositionOf(GroupId group, LogIndex index) => _log.Group(group).PositionOf(index);

    public void ReadSnapshot(GroupId group, Snapshot snapshot, Action<IStoredBytes> load)
    {
        var state = new StoredState(_log.Snapshots.Open(group, snapshot), _logger);
        load(state);
        state.EndLoad();
    }

    public void LoadSnapshot(GroupId group, Snapshot snapshot, Func<IStoredBytes, Action> load)
    {
        // The snapshot is opened on the Raft loop, because a newer one may replace it before the read starts.
        var opened = _log.Snapshots.Open(group, snapshot);
        _work.Store(group, () =>
        {
            try
            {
                var state = new StoredState(opened, _logger);
                var place = load(state);
                state.EndLoad();
                return place;
            }
            catch (Exception failure) when (failure is IOException or LogException or InvalidDataException)
            {
                // The log starts after the snapshot, so the node cannot continue without it.
                return () => throw new LogFailedException($"the snapshot at {snapshot.Metadata.Index} cannot be read", failure);
            }
        });
    }

    public void Fetch(GroupId group, Func<Action> read) => _work.Fetch(group, read);

    public void Tick()
    {
        _ticksUntilReclaim = Math.Max(0, _ticksUntilReclaim - 1);
        _saver.Tick();
        _disk.Tick(isWriting: _running != DiskTask.None);
        var isDue = ++_ticks % LookTicks == 0;
        if (isDue || IsTight || _hasGrown)
        {
            Look();
            Snapshots.Parts.Reclaim(_log.Room.Plan);
        }

        if (!isDue)
        {
            return;
        }

        Snapshots.Parts.Compact();
        Snapshots.Received.Expire();
        _isFileCheckDue = true;
        _recentBytes = (0, _recentBytes.Current);

        // A commit index needs no sync for safety, but is flushed here at the latest. After a crash, it decides which configuration this
        // member knows, and which of its entries count as committed.
        _open.IsFlushDue |= Space == LogSpace.Enough && _log.PendingBytes > 0;
    }

    public void RequireReadable()
    {
        if (_log.IsDamaged)
        {
            throw new LogDamagedException(
                "the log cannot read one of its entries; restart the node, and its peers will send the entry again"
            );
        }
    }

    public bool Pump()
    {
        RequireReadable();
        if (_running != DiskTask.None)
        {
            return false;
        }

        if (_isFileCheckDue)
        {
            _isFileCheckDue = false;
            _log.RequireFiles();
        }

        if (_log.Room.IsLookDue)
        {
            Look();
        }

        if (_ticksUntilReclaim == 0 && _log.Room.CanReclaim && _log.Room.BeginReclaim())
        {
            Start(DiskTask.Reclaim);
            return false;
        }

        // On a full disk, flush at most once per tick. Each flush takes at least two sectors, so frequent small flushes would use up the
        // last segment.
        if (_flushedAt == _ticks && IsTight && IsCramped)
        {
            return false;
        }

        if (TryBeginFlush())
        {
            return false;
        }

        // These jobs need no sync, or their records are all durable already.
        Invariant.Check(!_open.MustSync || _log.PendingBytes == 0);
        return _open.ReturnJobs();
    }

    public void Flushed()
    {
        var ended = _running;
        Invariant.Check(ended != DiskTask.None);
        _running = DiskTask.None;
        _disk.Written();
        if (_failure is not null)
        {
            throw _failure;
        }

        if (ended == DiskTask.Reclaim)
        {
            EndReclaim();
        }
        else
        {
            EndFlush();
        }
    }

    /// <summary>Closes the open batch and starts its flush, if anything in it needs one. A new commit index alone does not.</summary>
    private bool TryBeginFlush()
    {
        var appendedBytes = _log.PendingBytes;

        // Recycle and TryMoveOldest copy old entries into the batch. Their segment is only freed once the copies are durable.
        var isMaintenanceDue = IsTight
            ? _log.Room.Recycle(Limits.LogMoveBytesMax) || _open.IsFlushDue
            : _open.IsFlushDue || TryMoveOldest();
        var bytes = _log.PendingBytes;
        if (!(isMaintenanceDue || _open.MustSync) || !_log.BeginFlush())
        {
            return false;
        }

        Invariant.Check(_closed.IsEmpty);
        (_open, _closed) = (_closed, _open);
        _closed.Bytes = bytes;
        _closed.LastNumber = _log.OpenBatch - 1;
        _recentBytes.Current += appendedBytes;
        _flushedAt = _ticks;
        Start(DiskTask.Flush);
        return true;
    }

    private void EndFlush()
    {
        _log.EndFlush();
        Invariant.Check(_log.DurableBatch == _closed.LastNumber);
        foreach (var group in _closed.Replaced)
        {
            // Prune only if the group still has no voters. If it has some, it has moved back to this node. The record that installs its
            // newer snapshot may not be durable yet, so a restart could still need the older snapshot.
            if (group.ConfState.Voters.IsEmpty)
            {
                _log.Snapshots.Prune(group);
            }
        }

        _closed.Replaced.Clear();
        _closed.IsFlushDue = false;
        _ = _closed.ReturnJobs();
    }

    private void EndReclaim()
    {
        _ticksUntilReclaim = _hasReclaimed ? 0 : PauseTicks;
        _log.Room.EndReclaim(_hasReclaimed);
        if (Space != LogSpace.Enough)
        {
            Look();
        }
    }

    /// <summary>
    /// Copies some entries out of a mostly unused oldest segment, so that it can be freed. Under bulk writes, the copying waits until the
    /// log is oversized (far larger than the entries that it needs), because the copies would take bandwidth from the clients.
    /// </summary>
    private bool TryMoveOldest()
    {
        if (!_log.Room.IsSparse)
        {
            return false;
        }

        var isBusy = Math.Max(_recentBytes.Current + _log.PendingBytes, _recentBytes.Last) >= Limits.LogBulkBytes;
        return Space == LogSpace.Enough
            && (!isBusy || _log.Room.IsOversized)
            && _log.Room.MoveOldest(Math.Clamp(_log.PendingBytes, Limits.LogMoveBytesMin, Limits.LogMoveBytesMax));
    }

    /// <summary>Plans the disk's space for what the groups have last reported.</summary>
    private void Look()
    {
        var room = _log.Room;
        var all = new SpaceDemand { WrittenBytes = _saver.WrittenBytes };
        foreach (var (_, demand) in _demands)
        {
            all = all.Plus(demand);
        }

        _hasGrown = false;
        room.Demand = all;
        room.Look();
        IsTight = room.Plan.IsTight || room.Space != LogSpace.Enough;
        LackingBytes = room.Plan.LackingBytes;
        LacksFiles = room.Plan.LacksFiles;
        Use = new("MiB of disk space for data", all.DataBytes >> 20, room.Plan.DataBytesMax >> 20);
        _disk.Look(room.Space, isMarginal: room.Plan.SurplusBytes < room.Plan.SegmentBytes);
    }

    private void Start(DiskTask task)
    {
        Invariant.Check(_running == DiskTask.None);
        _running = task;
        _work.Flush(task == DiskTask.Flush ? _runFlush : _runReclaim);
    }

    private void RunReclaim()
    {
        try
        {
            _hasReclaimed = false;
            _log.Room.RunReclaim();
            _hasReclaimed = true;
        }
        catch (DiskFullException failure)
        {
            Log.NotReclaimed(_logger, failure.Message);
        }
        catch (LogException failure)
        {
            _failure = failure;
        }
    }

    private void RunFlush()
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            _log.RunFlush();
            Metrics.SyncDuration.Record(Stopwatch.GetElapsedTime(started).TotalSeconds);
            Metrics.LogWritten.Add(_closed.Bytes);
        }
        catch (LogException failure)
        {
            _failure = failure;
        }
    }

    /// <summary>The jobs and the cleanup that wait for one flush.</summary>
    private sealed class Batch
    {
        public List<AppendJob> Jobs { get; } = [];

        /// <summary>The stopped groups whose old snapshots can be deleted once the batch is durable.</summary>
        public List<GroupLog> Replaced { get; } = [];

        /// <summary>Whether one of the jobs has entries, a snapshot, or a change of the hard state other than its commit index.</summary>
        public bool MustSync { get; set; }

        /// <summary>
        /// Whether the batch must be flushed even though no job is waiting for a sync. A compaction frees disk space only once it is
        /// durable.
        /// </summary>
        public bool IsFlushDue { get; set; }

        /// <summary>The size of its records, for metrics. Set when it is closed.</summary>
        public int Bytes { get; set; }

        /// <summary>The number that the log must report as durable after the flush. Set when it is closed.</summary>
        public ulong LastNumber { get; set; }

        public bool IsEmpty => Jobs.Count == 0 && Replaced.Count == 0 && !MustSync && !IsFlushDue;

        /// <summary>Gives the jobs back to their groups. Returns whether there were any.</summary>
        public bool ReturnJobs()
        {
            if (Jobs.Count == 0)
            {
                return false;
            }

            foreach (var job in Jobs)
            {
                job.Group.Appended(job);
            }

            Jobs.Clear();
            MustSync = false;
            return true;
        }
    }
}
