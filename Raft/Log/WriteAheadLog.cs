using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// The write-ahead log that all Raft groups of a node share. It consists of segment files with records. The records appended since the last
/// flush are the open batch, which takes one write and one sync. One thread owns it and calls everything.
/// </summary>
/// <remarks>
/// In each iteration of the owner's loop, append entries and hard states through <see cref="Group"/>, then <see cref="Commit"/>.
/// </remarks>
public sealed class WriteAheadLog : IDisposable
{
    private readonly IDisposable _lock;
    private readonly LogOptions _options;
    private readonly SegmentTable _segments;
    private readonly SegmentSizes _sizes;
    private readonly Ballast _ballast;
    private readonly SegmentMaker _maker;
    private readonly DiskHealth _health;
    private readonly LogTail _tail;
    private readonly StateFile _state;
    private readonly LogMetadata _metadata;
    private readonly Dictionary<GroupId, GroupLog> _groups = [];
    private List<GroupLog> _touched = [with(16)];
    private List<GroupLog> _touchedFlushing = [with(16)];
    private LogUpkeep? _upkeep;

    internal WriteAheadLog(
        IFileSystem files,
        IDisposable folderLock,
        LogOptions options,
        SegmentSizes sizes,
        SegmentTable segments,
        StateFile state
    )
    {
        _lock = folderLock;
        _options = options;
        _segments = segments;
        _state = state;
        _sizes = sizes;
        _ballast = new(files, sizes.Smallest);
        _maker = new(files, options.Identity, sizes, options.SectorBytes, _ballast);
        _health = new(files);
        _tail = new(options, segments, sizes, _maker, _health);
        Snapshots = new(options.KeepsBallast ? _ballast : files);
        Room = new(_ballast, segments, _tail, _health, new(state), _groups.Values, sizes, _maker, Snapshots);
        _metadata = new(files, options, sizes, state, Room, _health);
    }

    /// <summary>
    /// The owner of the data folder. <see cref="LogIdentity.Incarnation"/> is the random number that was stored when the folder was
    /// created.
    /// </summary>
    public LogIdentity Identity => _options.Identity;

    /// <summary>The format number of the data folder.</summary>
    internal int Format => _sizes.Format;

    /// <summary>The result of opening the folder.</summary>
    internal RecoveryReport Recovery { get; set; } = new();

    /// <summary>The groups that have stored data, or for which <c>Group</c> was called.</summary>
    public IReadOnlyCollection<GroupLog> Groups => _groups.Values;

    /// <summary>The snapshots of the folder.</summary>
    public SnapshotStore Snapshots { get; }

    /// <summary>Bytes in the open batch, which the next flush will write, without padding.</summary>
    public int PendingBytes => _tail.PendingBytes;

    /// <summary>The number of segments with data.</summary>
    internal int SegmentCount => _segments.Count;

    /// <summary>Frees the disk space of unneeded data.</summary>
    internal LogRoom Room { get; }

    /// <summary>Payload bytes of the largest entry that fits.</summary>
    internal int EntryBytesMax => _tail.EntryBytesMax;

    /// <summary>Whether a write or a sync has failed. Then every write throws <see cref="LogFailedException"/>.</summary>
    public bool IsFailed => _health.HasFailed;

    /// <summary>
    /// Whether an entry that was readable when the log was opened has become unreadable. Opening the log again shows what is missing.
    /// </summary>
    internal bool IsDamaged { get; set; }

    /// <summary>
    /// Whether new parts (immutable data files that snapshots share) can refer to bytes in segments instead of copying them. Such
    /// references keep the segments on the disk, so this is false when free space runs low.
    /// </summary>
    internal bool LendsSegments => Format >= LogLimits.MapFormatMin && Room.FreeBytes >= (long)LogLimits.LendingSegmentsMin * _sizes.Full;

    /// <inheritdoc cref="LogLimits.LentEntrySectorsMin"/>
    internal int LentEntryBytesMin => LogLimits.LentEntrySectorsMin * _options.SectorBytes;

    /// <summary>Whether the owner has chosen to go on without the newest segments, which this start has found missing.</summary>
    internal bool AcceptsLoss => _options.AllowsMissingTail && Recovery.LostBatches > 0;

    internal PositionPages PositionPages { get; } = new();

    internal SegmentTable Segments => _segments;

    /// <summary>The number of the open batch, or of the next one.</summary>
    internal ulong OpenBatch => _tail.Sequence;

    /// <summary>The number of the last batch on disk.</summary>
    internal ulong DurableBatch => _tail.Durable;

    /// <summary>
    /// Opens or creates a data folder, and recovers its content. The last batch is written again to a new segment and synced before this
    /// method returns, because after a failed sync, a file may show bytes that are not on disk.
    /// </summary>
    /// <exception cref="DataFolderLockedException">Another process has the folder.</exception>
    /// <exception cref="WrongStorageException">The folder belongs to another node or cluster.</exception>
    /// <exception cref="LogVersionException">The folder is of another format.</exception>
    /// <exception cref="LogFormatException">Files are missing, truncated, or too damaged to be repaired.</exception>
    /// <exception cref="DiskFullException">There is no room for a segment.</exception>
    public static WriteAheadLog Open(IFileSystem files, LogOptions options)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(options);
        LogLimits.Check(options.SegmentBytes, options.SectorBytes);
        return new LogOpener(files, options).Run();
    }

    /// <summary>Reads the owner of a data folder.</summary>
    /// <exception cref="LogFormatException">The folder is not a log, or its identity file is damaged.</exception>
    internal static LogIdentity ReadIdentity(IFileSystem files)
    {
        ArgumentNullException.ThrowIfNull(files);
        if (!files.List().Contains(FileNames.Identity))
        {
            throw new LogFormatException($"{files.Name} is not a log: it has no file {FileNames.Identity}");
        }

        using var file = files.Open(FileNames.Identity);
        var bytes = new byte[IdentityFile.Bytes];
        return IdentityFile.Decode(bytes.AsSpan(0, file.ReadAt(bytes, 0))).Identity;
    }

    /// <summary>
    /// Raises the format number durably, so that programs that know only lower ones refuse the folder. It needs no additional disk space.
    /// Any thread can call it, but only one at a time. A lower number changes nothing.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    internal void RaiseFormat(int format)
    {
        if (format > IdentityFile.VersionMax)
        {
            throw new ArgumentOutOfRangeException(
                nameof(format),
                format,
                $"the highest format is {IdentityFile.VersionMax} (IdentityFile.VersionMax)"
            );
        }

        _metadata.RaiseFormat(format);
    }

    /// <summary>
    /// Lists, for verification, what opening the log needs besides entries and snapshots: the identity file, the state file, and the last
    /// votes.
    /// </summary>
    internal IReadOnlyList<StoredMetadata> LocateMetadata() => [.. _metadata.Locate(Groups, _tail.Durable)];

    /// <summary>The part of the log that belongs to a group. Created at the first call.</summary>
    public GroupLog Group(GroupId id)
    {
        if (!_groups.TryGetValue(id, out var group))
        {
            if (_groups.Count == LogLimits.GroupsMax)
            {
                throw new InvalidOperationException($"a log holds at most {LogLimits.GroupsMax} groups");
            }

            group = new(this, id, _options.CacheBytes);
            _groups.Add(id, group);
        }

        return group;
    }

    /// <summary>
    /// Writes and syncs everything appended since the last flush. Returns when it is durable. If a <c>RawNode</c> uses the log, this also
    /// frees the segments that earlier commits have made unneeded.
    /// </summary>
    /// <exception cref="LogFailedException">The disk failed, and the log has stopped.</exception>
    public void Commit()
    {
        if (_upkeep is null)
        {
            Flush();
        }
        else
        {
            _upkeep.Commit();
        }
    }

    /// <summary>
    /// Closes the open batch. If this returns true, <see cref="RunFlush"/> and then <see cref="EndFlush"/> must follow before the next
    /// call. Unlike with <see cref="Commit"/>, the owner can collect the next batch while the disk works, and frees segments through
    /// <see cref="Room"/>.
    /// </summary>
    internal bool BeginFlush()
    {
        if (!_tail.BeginFlush())
        {
            return false;
        }

        (_touched, _touchedFlushing) = (_touchedFlushing, _touched);
        foreach (var group in _touchedFlushing)
        {
            group.BeginFlush();
        }

        return true;
    }

    /// <summary>
    /// Writes and syncs the closed batch. It uses no data that the owning thread changes in the meantime, so another thread can run it. A
    /// failure is permanent.
    /// </summary>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    internal void RunFlush() => _tail.RunFlush();

    /// <summary>Marks the data that <see cref="RunFlush"/> wrote as durable.</summary>
    /// <exception cref="LogFailedException">The write or the sync failed.</exception>
    internal void EndFlush()
    {
        _tail.EndFlush();
        foreach (var group in _touchedFlushing)
        {
            group.EndFlush(_tail.Durable);
        }

        _touchedFlushing.Clear();
    }

    /// <summary>
    /// Checks that the folder still has the files that opening the log needs. Each flush checks only the segments that it writes. Must not
    /// be called during a flush, or between <c>BeginReclaim</c> and <c>EndReclaim</c> of <c>Room</c>.
    /// </summary>
    /// <exception cref="LogFailedException">One is gone, and the log has stopped.</exception>
    internal void RequireFiles()
    {
        _health.RequireLinked(FileNames.Identity, file: null);
        _health.RequireLinked(FileNames.State, _state.File);
        _segments.RequireLinked(_health);
    }

    /// <summary>Stops background work, and closes all files and the lock. Data that was not flushed is lost.</summary>
    public void Dispose()
    {
        Snapshots.Parts.Close();
        _maker.Stop();
        _segments.Close();
        _state.Dispose();
        _lock.Dispose();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal int Add(
        RecordType type,
        EntryType entryType,
        RecordFlags flags,
        GroupLog group,
        Term term,
        LogIndex index,
        ulong extra,
        ReadOnlySpan<byte> payload,
        out Segment segment
    )
    {
        _tail.MakeRoom(payload.Length);
        if (!group.IsTouched)
        {
            Touch(group);
        }

        segment = _tail.Active;
        return _tail.Add(
            new()
            {
                Length = payload.Length,
                Type = type,
                EntryType = entryType,
                Flags = flags,
                Batch = _tail.BatchNumber,
                Group = group.Id,
                Term = term,
                Index = index,
                Extra = extra,
            },
            payload
        );
    }

    /// <summary>Makes <see cref="Commit"/> free disk space, unless the owner plans that space itself.</summary>
    internal void StartUpkeep()
    {
        if (!_options.KeepsBallast)
        {
            _upkeep ??= new(Room, _segments, Flush);
        }
    }

    internal Segment SegmentOf(in EntryPosition position) => _segments[position.Segment];

    /// <summary>Reads an entry from its segment.</summary>
    /// <returns>Whether the record is that entry, undamaged.</returns>
    internal bool TryRead(GroupId group, LogIndex index, in EntryPosition position, out Entry entry, byte[]? buffer = null) =>
        SegmentRecords.TryRead(_segments[position.Segment], group, index, position, out entry, buffer);

    /// <summary>
    /// Offers a segment file that is no longer part of the log for reuse. The file is deleted if it is not wanted or enough are kept.
    /// </summary>
    internal void Reuse(string name, bool isWanted) => _maker.Reuse(name, isWanted);

    /// <summary>
    /// Starts the first segment of this run, writes the given records of the last batch to it again, and syncs. Called once, after the
    /// replay. The segment's link to its predecessor points just before the original batch, so that the copy replaces the original.
    /// </summary>
    internal void Start(ulong number, ulong sequence, ulong previous, int end, int bytes, ReadOnlySpan<byte> records)
    {
        _tail.Start(number, sequence, previous, end, bytes, _ballast.FreeBytes);
        while (records.Length >= RecordHeader.Bytes)
        {
            var header = RecordHeader.Read(records);
            Restate(header, records.Slice(RecordHeader.Bytes, header.Length));
            records = records[RecordHeader.Padded(header.Length)..];
        }

        Commit();
        Room.Replan();
    }

    private void Flush()
    {
        if (BeginFlush())
        {
            RunFlush();
            EndFlush();
        }
    }

    private void Restate(in RecordHeader header, ReadOnlySpan<byte> payload)
    {
        if (header.Type is RecordType.Link or RecordType.End)
        {
            return;
        }

        // The new segment was chosen large enough for the last batch and a link record.
        Invariant.Check(_tail.Fits(payload.Length));
        var copy = header with { Batch = _tail.BatchNumber };
        var offset = _tail.Add(copy, payload);
        var group = Group(header.Group);
        group.Replay(_tail.Sequence, copy, _tail.Active, offset, isIntact: true);
        Touch(group);
    }

    private void Touch(GroupLog group)
    {
        if (!group.IsTouched)
        {
            group.Settle();
            _touched.Add(group);
        }
    }
}
