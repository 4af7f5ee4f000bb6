using System.Buffers;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The loop's write-ahead log. Jobs are added to its open batch on the loop. Batches are written and synced one after another on another
/// thread. Each contains everything that arrived during the write of the one before.
/// </summary>
internal sealed class LogWriter : ILogWriter
{
    /// <summary>The number of ticks before the log tries again to remove data, after there was no disk space.</summary>
    private const int PauseTicks = 200;

    /// <summary>The interval at which the disk space and the presence of the files are checked, in ticks.</summary>
    private const int LookTicks = 20;

    /// <summary>Below this room, the disk is full, however much the current segment can still take. A filled disk keeps some blocks.</summary>
    private const long FreeBytesMin = 1 << 20;

    private readonly WriteAheadLog _log;
    private readonly ILogScheduler _work;
    private readonly ILogger _logger;
    private readonly DiskMonitor _disk;
    private readonly SegmentCompactor _compactor;
    private readonly Action _flush;
    private readonly Action _reclaim;
    private readonly Dictionary<GroupId, (long Written, long Grown)> _snapshotBytes = [];
    private List<AppendJob> _waiting = [];
    private List<AppendJob> _flushing = [];
    private int _flushingBytes;

    // Groups whose old snapshots can go after the next flush that starts, and how many of them after the current one.
    private readonly Queue<GroupLog> _replaced = new();
    private int _replacedFlushing;
    private bool _isBusy;
    private bool _isReclaiming;
    private bool _isReclaimed;
    private bool _isFileCheckDue;
    private int _reclaimPause;
    private int _loanPause;

    // Bytes that were flushed since the last periodic check, and in the interval before.
    private (long Current, long Last) _recentBytes;
    private uint _ticks;
    private uint _flushedAt;
    private uint? _toldAt;
    private uint? _compactedAt;

    // The open batch must be written, although no job waits for it. A removal frees disk space only after it is on disk.
    private bool _isFlushDue;
    private Exception? _failure;

    public LogWriter(WriteAheadLog log, ILogScheduler work, ILogger logger)
    {
        _log = log;
        _work = work;
        _logger = logger;
        _disk = new DiskMonitor(logger);
        _compactor = new(log);
        (_flush, _reclaim) = (RunFlush, RunReclaim);
    }

    public SnapshotStore Snapshots => _log.Snapshots;

    public LogSpace Space => _disk.Space;

    public DiskFault Trouble => _disk.Trouble;

    public long FreeBytes => _log.Room.FreeBytes;

    public long ReserveBytes => _log.Room.UsableBytes;

    public bool IsCramped => _log.Room.IsCramped;

    public bool IsMakingRoom => _log.Room.ExpectsSnapshot || _ticks - _compactedAt < 2 * LookTicks;

    public void ExpectSnapshot(GroupId group, long writtenBytes, long grownBytes) => _snapshotBytes[group] = (writtenBytes, grownBytes);

    public bool TryBorrowRoom(GroupId group, long writtenBytes, long grownBytes) =>
        _loanPause == 0 && _log.Room.CanAfford(_log.Group(group), grownBytes) && _log.Room.TryLend(writtenBytes);

    public void ReturnRoom(bool hasHelped)
    {
        _log.Room.EndLoan();
        _loanPause = hasHelped ? 0 : PauseTicks;
    }

    public void Append(AppendJob job)
    {
        var ready = job.Ready;
        var state = job.Ready.HardState;
        var group = _log.Group(job.Group.Id);
        if (!state.IsEmpty)
        {
            // The entries may not fit in the same batch, and a crash may leave one batch without the next. So a new term must be written
            // before them, and their commit index and that they restore lost ones after them.
            var before = group.HardState;
            var isReplacing = ready.Snapshot is not null || (ready.Entries.Span is [var first, ..] && first.Index <= state.Commit);
            group.SetHardState(
                state with
                {
                    Commit = isReplacing || state.Commit > group.StoredLast ? before.Commit : state.Commit,
                    LostUpTo = state.LostUpTo == LogIndex.Zero ? before.LostUpTo : state.LostUpTo,
                    LostIn = state.LostUpTo == LogIndex.Zero ? before.LostIn : state.LostIn,
                }
            );
        }

        if (ready.Snapshot is { } snapshot)
        {
            group.Install(snapshot);
        }

        group.Append(ready.Entries.Span);
        if (!state.IsEmpty && group.HardState != state)
        {
            group.SetHardState(state);
        }

        _waiting.Add(job);
    }

    public void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then)
    {
        try
        {
            // The loop owns the list of snapshots. Only the data is written elsewhere.
            var writer = _log.Snapshots.Begin(group, metadata);
            if (writer.Bytes > 0)
            {
                // It is a part of a leader's snapshot, whose encoding of the same state may differ.
                writer.Discard();
                writer = _log.Snapshots.Begin(group, metadata);
            }

            _work.Store(group, () => Store(writer, write, then));
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            Fail(failure, then);
        }
    }

    public bool Offer(GroupId group, Snapshot stored, LogRetention keep)
    {
        var log = _log.Group(group);
        if (log.LatestSnapshot is { } newer && newer.Metadata.Index >= stored.Metadata.Index)
        {
            // A leader's newer snapshot is already in use.
            return false;
        }

        log.Offer(stored);
        var keepFrom = keep.From(stored.Metadata.Index, log);
        if (keepFrom > log.FirstIndex && keepFrom <= log.LastIndex)
        {
            log.Compact(keepFrom.Previous);
            _compactedAt = _ticks;
        }

        _log.Snapshots.Prune(log);
        _isFlushDue = true;
        return true;
    }

    /// <summary>Replaces all that is stored of a group that does not run, except for its vote.</summary>
    public void Replace(GroupLog group, Snapshot stored)
    {
        group.Install(stored);
        _replaced.Enqueue(group);
        _snapshotBytes.Remove(group.Id);
        _isFlushDue = true;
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
        // Opened here, because a newer one may replace it before the read starts.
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
        _reclaimPause = Math.Max(0, _reclaimPause - 1);
        _loanPause = Math.Max(0, _loanPause - 1);
        _disk.Tick(_isBusy);
        if (_log.Room.AwaitsSegment)
        {
            Look();
        }

        if (++_ticks % LookTicks != 0)
        {
            return;
        }

        Look();
        _compactor.Look(isShort: Space != LogSpace.Enough);
        _isFileCheckDue = true;
        _recentBytes = (0, _recentBytes.Current);
        // After a crash, the commit index decides which voters this member knows, and which entries it defends.
        _isFlushDue |= Space == LogSpace.Enough && _log.PendingBytes > 0;
    }

    public bool Pump()
    {
        if (_log.IsDamaged)
        {
            // The cores rely on entries that they had read before. After a restart, they know what is missing and ask their peers for it.
            throw new LogDamagedException(
                "the log cannot read one of its entries; restart the node, and its peers will send the entry again"
            );
        }

        if (_isBusy)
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

        if (_reclaimPause == 0 && _log.Room.CanReclaim && _log.Room.BeginReclaim())
        {
            Start(_reclaim);
            return false;
        }

        // Each batch takes two sectors, however small it is. With one for each tick, the reserve lasts until there is room.
        if (_flushedAt == _ticks && (IsCramped || _log.Room.AwaitsSegment))
        {
            return false;
        }

        var appended = _log.PendingBytes;
        var isAnyUrgent = _log.Room.Recycle(Limits.LogMoveBytesMax) || _isFlushDue || TryMoveOldest();
        foreach (var job in _waiting)
        {
            isAnyUrgent |= job.Ready.MustSync || job.Ready.Snapshot is not null;
        }

        var bytes = _log.PendingBytes;
        // A commit index alone is not worth a sync. It is written with the next batch, or after a second.
        if (isAnyUrgent && _log.BeginFlush())
        {
            (_waiting, _flushing) = (_flushing, _waiting);
            _flushingBytes = bytes;
            _recentBytes.Current += appended;
            _replacedFlushing = _replaced.Count;
            _isFlushDue = false;
            _flushedAt = _ticks;
            Start(_flush);
            return false;
        }

        return Finish(_waiting);
    }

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

    private void Look()
    {
        var largest = 0L;
        var growth = 0L;
        foreach (var (_, bytes) in _snapshotBytes)
        {
            largest = Math.Max(largest, bytes.Written);
            growth += Math.Max(0, bytes.Grown);
        }

        _log.Room.SnapshotBytes = largest;
        _log.Room.SnapshotGrowthBytes = growth;
        _log.Room.Look();

        // A young segment has room for hours of a quiet node. But no snapshot, blob or start fits on a disk without a free byte.
        _disk.Look(_log.Room is { Space: LogSpace.Enough, FreeBytes: < FreeBytesMin } ? LogSpace.Short : _log.Room.Space);
    }

    public void Flushed()
    {
        _isBusy = false;
        _disk.Written();
        if (_failure is not null)
        {
            throw _failure;
        }

        if (_isReclaiming)
        {
            _isReclaiming = false;
            _reclaimPause = _isReclaimed ? 0 : PauseTicks;
            _log.Room.EndReclaim(_isReclaimed);
            if (Space != LogSpace.Enough)
            {
                Look();
            }

            return;
        }

        _log.EndFlush();
        for (; _replacedFlushing > 0; _replacedFlushing--)
        {
            // The group may have returned, with a snapshot whose use is not on disk yet.
            if (_replaced.Dequeue() is { ConfState.Voters.IsEmpty: true } group)
            {
                _log.Snapshots.Prune(group);
            }
        }

        _ = Finish(_flushing);
    }

    private void Start(Action work)
    {
        _isBusy = true;
        _isReclaiming = ReferenceEquals(work, _reclaim);
        _work.Flush(work);
    }

    private static bool Finish(List<AppendJob> jobs)
    {
        if (jobs.Count == 0)
        {
            return false;
        }

        foreach (var job in jobs)
        {
            job.Group.Appended(job);
        }

        jobs.Clear();
        return true;
    }

    private Action Store(SnapshotWriter begun, Action<IBufferWriter<byte>> write, Action<Snapshot?> then)
    {
        try
        {
            using var writer = begun;
            var output = new SnapshotOutput(writer);
            write(output);
            output.Flush();
            var stored = writer.Complete();
            return () => then(stored);
        }
        catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
        {
            // The log is complete without it.
            return () => Fail(failure, then);
        }
    }

    /// <summary>On a full disk, each group fails twice a second, so only some failures are logged.</summary>
    private void Fail(Exception failure, Action<Snapshot?> then)
    {
        if (_toldAt is null || _ticks - _toldAt >= PauseTicks)
        {
            _toldAt = _ticks;
            Log.SnapshotFailed(_logger, failure.Message);
        }

        if (failure is DiskFullException)
        {
            DeletePartial();
        }

        then(null);
    }

    /// <summary>A failed snapshot has taken the last free bytes.</summary>
    private void DeletePartial()
    {
        try
        {
            _log.Snapshots.DeletePartial();
        }
        catch (IOException failure)
        {
            Log.NotReclaimed(_logger, failure.Message);
        }
    }

    private void RunReclaim()
    {
        try
        {
            _isReclaimed = false;
            _log.Room.RunReclaim();
            _isReclaimed = true;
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
            Metrics.LogWritten.Add(_flushingBytes);
        }
        catch (LogException failure)
        {
            _failure = failure;
        }
    }
}
