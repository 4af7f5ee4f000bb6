using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Opens a data folder: checks its owner, finds the chain of segments from the newest one with a batch back to the oldest, and replays it.
/// A batch is one write and sync, and each segment's link record names the previous segment. A spare is a segment file outside the chain.
/// Ballast files are placeholders that reserve disk space. A start is one opening of the log. The state file has each group's saved hard
/// state, in slots. An existing folder is not changed before the replay has succeeded.
/// </summary>
internal sealed class LogOpener(IFileSystem files, LogOptions options)
{
    private readonly List<(int Pair, StateSlot Slot)> _slots = [];
    private readonly List<string> _garbage = [];
    private int _format = IdentityFile.Version;
    private readonly List<string> _spares = [];
    private readonly SegmentTable _segments = new();
    private LogOptions _options = options;
    private StateFile? _state;
    private SegmentSizes _sizes = null!;
    private readonly SegmentLoader _loader = new(files);

    // The bytes of the newest segment of the chain, and how many at their end are known to be zeros.
    private byte[] _newest = [];
    private int _newestZeroBytes;

    // The chain, newest first: the segment, the byte offset of its end (zero: unknown), the number of the batch after its last, and its
    // link record.
    private readonly List<Link> _chain = [];

    /// <summary>Which segment comes next while <see cref="FindChain"/> walks from the newest segment to the oldest.</summary>
    private enum ChainStep
    {
        /// <summary>The highest segment that contains a batch. The chain is still empty.</summary>
        Newest,

        /// <summary>The segment that the last link record names. The segments in between are spares.</summary>
        Linked,

        /// <summary>The segment with the next lower number, because the last link record was unreadable.</summary>
        NextLower,

        /// <summary>None. All older segments are spares.</summary>
        Complete,
    }

    private readonly record struct Link(Segment Segment, int End, ulong NextSequence, LinkRecord? Record)
    {
        public ulong FirstSequence => Record is null ? 0 : Record.Value.LastBatch + 1;
    }

    public WriteAheadLog Run()
    {
        var folderLock = files.Lock(FileNames.Lock);
        try
        {
            return Run(folderLock);
        }
        catch (Exception failure)
        {
            foreach (var link in _chain)
            {
                link.Segment.Dispose();
            }

            _state?.Dispose();
            folderLock.Dispose();
            if (failure is IOException)
            {
                throw new LogFailedException($"opening the log in {files.Name} failed: {failure.Message}", failure);
            }

            throw;
        }
    }

    private WriteAheadLog Run(IDisposable folderLock)
    {
        var names = files.List();
        var isFresh = !names.Contains(FileNames.Identity);
        if (isFresh)
        {
            MakeFolder(names);
        }
        else
        {
            ReadIdentity();
            Require(names.Contains(FileNames.State), $"its file {FileNames.State}");
            _state = StateFile.Open(files, _options.SectorBytes, _options.Identity.Incarnation, _slots);
        }

        _sizes = new SegmentSizes(_options) { Format = _format };
        var highest = FindChain(names);
        // A log writes its first batch before any snapshot. So snapshots without segments mean that the segments were deleted.
        Require(_chain.Count > 0 || !names.Any(name => FileNames.TrySnapshot(name, out _, out _, out _, out _)), "its segments");
        var lacksTail = _chain.Count > 0 && SegmentHeader.IsSealed(_newest);
        if (lacksTail)
        {
            Require(_options.AllowsMissingTail, $"the segment after {_chain[0].Segment.Name}, which has its latest writes");
        }

        var log = new WriteAheadLog(files, folderLock, _options, _sizes, _segments, _state!);
        foreach (var (pair, slot) in _slots)
        {
            RestoreSlot(log, pair, slot);
        }

        log.Snapshots.Load(names, _garbage);
        var replay = new Replayer(log);
        var last = Replay(replay, out var report);

        // The state file names only batches that were synced. Say it names batch 40, and the segments end with 39. Then batch 40 was not
        // torn by a crash, but acknowledged and later destroyed. If the newest segment is missing, it held at least one further batch,
        // which is lost too.
        var firstMissing = Math.Max(1, last.NextSequence);
        var next = Math.Max(firstMissing, Highest(static slot => slot.Batch + 1)) + (lacksTail ? 1UL : 0);
        if (next > firstMissing)
        {
            // Leave a gap in the batch numbers, so that each later start detects the loss too.
            replay.OnHole(firstMissing, next - 1);
            last = last with { LastRecordBytes = 0 };
            report = report with { LostBatches = report.LostBatches + (next - firstMissing), TornBytes = 0 };
        }

        foreach (var group in log.Groups)
        {
            group.LatestSnapshot = log.Snapshots.LatestFor(group);
        }

        // After a failed sync, file names and state slots may be readable from the kernel's cache but not on disk. So sync the names and
        // rewrite the slots before deleting any file that they show as unneeded.
        files.SyncFolder();
        _state!.WriteAgain(_slots);

        // The groups have not said yet what they need, so the ballast of the last run stands for it.
        var reserved = names.Where(static name => name.StartsWith(Ballast.Prefix, StringComparison.Ordinal)).Sum(LengthOf);
        DeleteGarbage(log);
        if (_sizes.CanShrink && _chain.Count > 0 && files.FreeBytes - reserved < 2L * _sizes.Full)
        {
            FreeRoomOnFullDisk(log);
        }

        var bytes = ChooseSegmentBytes(log, reserved, last);
        var skipped = TakeSkipped(bytes);
        _spares.ForEach(name => FreeSpare(log, name, bytes));

        Start(log, highest + 1, next, bytes, last);
        Invariant.Check(log.PendingBytes == 0 && log.DurableBatch + 1 == log.OpenBatch);
        skipped.ForEach(name => FreeSpare(log, name, bytes));
        log.Recovery = report with { IsFresh = isFresh, DamagedSlots = _state.DamagedAtOpen };
        return log;
    }

    /// <summary>Deletes temporary files, and unreadable or unused files of snapshots.</summary>
    private void DeleteGarbage(WriteAheadLog log)
    {
        // If a group has lost its snapshot, the remains of that snapshot may be the only copy of its data, so they stay.
        var isWhole = !log.Groups.Any(static group => group.LacksSnapshot);
        foreach (var name in _garbage.Where(name => isWhole || name.EndsWith(FileNames.Temporary, StringComparison.Ordinal)))
        {
            files.Delete(name);
        }
    }

    /// <summary>Frees disk space that holds no needed data, so that the new segment of this start fits.</summary>
    private void FreeRoomOnFullDisk(WriteAheadLog log)
    {
        // Each start begins a new segment, so the unwritten rest of the newest one will never be used.
        var written = _newest.AsSpan().LastIndexOfAnyExcept((byte)0) / _options.SectorBytes;
        _chain[0].Segment.File.Deallocate((written + 1L) * _options.SectorBytes);
        log.Snapshots.DeletePartial();

        // Segments after the newest used one contain no batch. The small ones cannot be reused, so they are deleted.
        foreach (var name in _spares.FindAll(name => IsLater(name) && LengthOf(name) < _sizes.Full))
        {
            _spares.Remove(name);
            files.Delete(name);
        }
    }

    /// <summary>Chooses the size of the new segment. It must hold a copy of the last batch, and should leave room for a snapshot.</summary>
    private int ChooseSegmentBytes(WriteAheadLog log, long reserved, in ScanResult last)
    {
        var parts = log.Snapshots.Parts.Files;
        var spareBytes = _spares.Exists(name => LengthOf(name) == _sizes.Full && !parts.Segments.Contains(NumberOf(name)))
            ? _sizes.Full
            : 0;
        var free = files.FreeBytes;

        var bytes = _sizes.AtOpen(_chain.Count > 0 ? _chain[0].Segment.Bytes : 0, Math.Max(free, spareBytes));
        var repeated = last.LastRecordBytes == 0 ? 0 : last.End - last.LastStart;

        var plan = new SpacePlan(_sizes.Full, free - reserved);
        return _sizes.Within(bytes, plan.NextSegmentBytes, bytesMin: repeated + (4 * _options.SectorBytes));
    }

    /// <summary>
    /// Handles a segment file that is not in the chain: keeps it if snapshot data refers to its bytes, and otherwise reuses or deletes it.
    /// </summary>
    private void FreeSpare(WriteAheadLog log, string name, int newSegmentBytes)
    {
        if (!log.Snapshots.Parts.Files.TryRetain(NumberOf(name)))
        {
            // Only a full-size file is worth reusing, and only if the log continues with full-size segments.
            log.Reuse(name, isWanted: newSegmentBytes == _sizes.Full && LengthOf(name) == _sizes.Full);
        }
    }

    /// <summary>
    /// Finds the segments between the newest one and the segment that its link names, and removes them from the spares. So they are kept
    /// until this start has synced its new segment.
    /// </summary>
    /// <remarks>
    /// Segment 8 has only batch 40. A start copies that batch to segment 9, links 9 to 7, and its sync fails. The next start reads segment
    /// 9 from the kernel's cache, so segment 8 looks unused. But it has the only durable copy of batch 40, and deleting it before segment
    /// 10 is synced could lose the batch.
    /// </remarks>
    /// <param name="bytes">
    /// The size of the new segment. If the disk has no room for it, the skipped segments remain spares, and the newest segment is synced
    /// instead.
    /// </param>
    private List<string> TakeSkipped(int bytes)
    {
        if (_chain is not [{ Record: { } link } newest, ..])
        {
            return [];
        }

        var skipped = _spares.FindAll(name =>
            FileNames.TrySegment(name, out var number) && number > link.Previous && number < newest.Segment.Number
        );
        if (skipped.Count > 0 && files.FreeBytes < bytes)
        {
            newest.Segment.File.Sync();
            return [];
        }

        _spares.RemoveAll(skipped.Contains);
        return skipped;
    }

    /// <summary>
    /// Starts a new segment with a copy of the last batch, and links the segment to the position just before the original batch.
    /// </summary>
    /// <remarks>
    /// The sync of batch 40 fails, and the process restarts. The kernel's cache still shows the batch, but a second sync would not write
    /// it. If the node acknowledged its entries now, a power failure could lose them. The copy is a new write, whose sync can be trusted.
    /// </remarks>
    private void Start(WriteAheadLog log, ulong number, ulong nextSequence, int bytes, in ScanResult last)
    {
        if (_chain.Count == 0)
        {
            log.Start(number, nextSequence, 0, 0, bytes, default);
            return;
        }

        var newest = _chain[0];
        if (last.LastRecordBytes == 0)
        {
            log.Start(number, nextSequence, newest.Segment.Number, last.End, bytes, default);
            return;
        }

        var records = _newest.AsSpan(last.LastStart, last.LastRecordBytes);
        if (last.LastStart > _options.SectorBytes)
        {
            log.Start(number, last.NextSequence - 1, newest.Segment.Number, last.LastStart, bytes, records);
        }
        else if (newest.Record is not { } link)
        {
            throw new LogFormatException(
                $"segment {FileNames.Segment(newest.Segment.Number)} of {files.Name} does not name the one before it"
            );
        }
        else
        {
            // The batch to copy is the only one in the newest segment, so link the new segment to the newest one's predecessor.
            log.Start(number, last.NextSequence - 1, link.Previous, (int)link.PreviousEnd, bytes, records);
        }
    }

    private static ulong NumberOf(string segment) => FileNames.TrySegment(segment, out var number) ? number : 0;

    private bool IsLater(string name) => FileNames.TrySegment(name, out var number) && number > _chain[0].Segment.Number;

    private void Require(bool isThere, string what)
    {
        if (!isThere)
        {
            throw new LogFormatException($"{files.Name} lacks {what}");
        }
    }

    private static void RestoreSlot(WriteAheadLog log, int pair, in StateSlot slot)
    {
        var group = log.Group(slot.Group);
        if (group.HasSlots)
        {
            throw new LogFormatException($"group {slot.Group} has two pairs of state slots, {group.SlotPair} and {pair}");
        }

        if (slot.Offset.Value > LogLimits.IndexMax || slot.HardState.Commit.Value > LogLimits.IndexMax)
        {
            throw new LogFormatException($"the state slots of group {slot.Group} have index {slot.Offset}");
        }

        (group.SlotPair, group.SlotSequence, group.SlotBatch) = (pair, slot.Sequence, slot.Batch);
        (group.IsHardStateUnknown, group.IsTailUncertain) = (slot.IsHardStateUnknown, slot.IsTailUncertain);
        group.Restore(slot.HardState, slot.Offset, slot.OffsetTerm);
    }

    private void MakeFolder(IReadOnlyList<string> names)
    {
        if (names.FirstOrDefault(name => FileNames.TrySegment(name, out _)) is { } segment)
        {
            throw new LogFormatException($"{files.Name} has segments ({segment}) but no file {FileNames.Identity}");
        }

        _state = StateFile.Create(files, _options.SectorBytes, _options.Identity.Incarnation);
        _state.Sync();
        var temporary = FileNames.Identity + FileNames.Temporary;
        using (var file = files.Create(temporary, IdentityFile.Bytes))
        {
            file.WriteAt(new IdentityFile(_options.Identity, _options.SegmentBytes, _options.SectorBytes).Encode(), 0);
            file.Sync();
        }

        files.Rename(temporary, FileNames.Identity);
        files.SyncFolder();
    }

    private void ReadIdentity()
    {
        using var file = files.Open(FileNames.Identity);
        var bytes = new byte[IdentityFile.Bytes];
        var read = file.ReadAt(bytes, 0);
        var found = IdentityFile.Decode(bytes.AsSpan(0, read));
        if (found.Identity.Cluster != _options.Identity.Cluster || found.Identity.Node != _options.Identity.Node)
        {
            throw new WrongStorageException(
                $"{files.Name} belongs to node {found.Identity.Node} of cluster {found.Identity.Cluster:x16}, "
                    + $"not to node {_options.Identity.Node} of cluster {_options.Identity.Cluster:x16}"
            );
        }

        _format = found.Format;
        _options = _options with { Identity = found.Identity, SegmentBytes = found.SegmentBytes, SectorBytes = found.SectorBytes };
    }

    /// <summary>Follows the links from the newest segment with a batch.</summary>
    /// <returns>The highest number of any segment; 0 if there is none.</returns>
    private ulong FindChain(IReadOnlyList<string> names)
    {
        var numbers = new List<ulong>();
        foreach (var name in names)
        {
            if (FileNames.TrySegment(name, out var number) && !numbers.Contains(number))
            {
                numbers.Add(number);
            }
            else if (name.EndsWith(FileNames.Temporary, StringComparison.Ordinal))
            {
                _garbage.Add(name);
            }
        }

        numbers.Sort();
        numbers.Reverse();
        var oldest = Highest(static slot => slot.OldestSegment);
        var wanted = 0UL;
        var end = 0;
        var next = 0UL;
        var step = ChainStep.Newest;
        foreach (var number in numbers)
        {
            if (step == ChainStep.Complete || number < oldest || (step == ChainStep.Linked && number > wanted))
            {
                _spares.Add(FileNames.Segment(number));
                continue;
            }

            if (step == ChainStep.Linked && number < wanted)
            {
                break;
            }

            var file = OpenSegment(number);
            var link = ReadLink(number, file, _chain.Count == 0, out var isUsed);
            if (!isUsed)
            {
                file.Dispose();
                _spares.Add(FileNames.Segment(number));
                continue;
            }

            if (end > file.Length)
            {
                file.Dispose();
                throw new LogFormatException($"segment {FileNames.Segment(number)} of {files.Name} ends before its last batch");
            }

            _chain.Add(new(new(number, file, _options.Identity.Incarnation) { Bytes = (int)file.Length }, end, next, link));
            wanted = link?.Previous ?? 0;
            end = link is null ? 0 : Bounded(link.Value, number);
            next = link is null ? 0 : link.Value.LastBatch + 1;

            // The chain is complete if the link names no segment, or one that the state file shows as freed. If the link is unreadable, the
            // chain continues with the next lower number, and is complete at the oldest segment.
            step = link switch
            {
                null => number <= Math.Max(oldest, numbers[^1]) ? ChainStep.Complete : ChainStep.NextLower,
                _ => wanted == 0 || wanted < oldest ? ChainStep.Complete : ChainStep.Linked,
            };
        }

        if (step != ChainStep.Complete && (_chain.Count > 0 || oldest > 0))
        {
            throw new LogFormatException($"{files.Name} lacks segment {FileNames.Segment(Math.Max(oldest, wanted))}");
        }

        return numbers.Count > 0 ? numbers[0] : 0;
    }

    private ulong Highest(Func<StateSlot, ulong> value)
    {
        var highest = 0UL;
        foreach (var (_, slot) in _slots)
        {
            highest = Math.Max(highest, value(slot));
        }

        return highest;
    }

    private int Bounded(in LinkRecord link, ulong number)
    {
        if (
            link.Previous >= number
            || link.PreviousEnd > (ulong)_options.SegmentBytes
            || link.PreviousEnd % (ulong)_options.SectorBytes != 0
        )
        {
            throw new LogFormatException($"segment {FileNames.Segment(number)} of {files.Name} names an invalid previous segment");
        }

        return (int)link.PreviousEnd;
    }

    private IFile OpenSegment(ulong number)
    {
        var name = FileNames.Segment(number);
        var file = files.Open(name);
        var length = file.Length;
        Span<byte> header = stackalloc byte[SegmentHeader.SizedBytes];
        var named = length == _sizes.Full ? 0 : SegmentHeader.ReadSize(header[..file.ReadAt(header, 0)]);
        // If the header is damaged, the file's length is accepted as long as it is a valid size of a segment.
        // A small segment can also outlast its format: the sync of a raised format fails, the next start reads that format from the
        // kernel's cache and makes a small segment, and a power failure brings the old format back.
        var isWholeSmall = _sizes.IsSmall(length) && (named is null ? !_sizes.Pads : named == length);
        if (length == _sizes.Full || isWholeSmall)
        {
            return file;
        }

        file.Dispose();
        var expected = named is { } small && _sizes.IsSmall(small) ? small : _sizes.Full;
        throw length < expected
            ? new ShortReadException($"segment {name} of {files.Name} has {length} bytes instead of {expected}: it was cut")
            : new LogFormatException($"segment {name} of {files.Name} has {length} bytes instead of {expected}");
    }

    private long LengthOf(string name)
    {
        using var file = files.Open(name);
        return file.Length;
    }

    /// <summary>The link record of a segment; null if it cannot be read.</summary>
    private LinkRecord? ReadLink(ulong number, IFile file, bool isLast, out bool isUsed)
    {
        var (salt, name) = (SegmentHeader.Salt(number, _options.Identity.Incarnation), FileNames.Segment(number));
        if (!isLast)
        {
            var start = _loader.Peek(file, number, 2 * _options.SectorBytes);
            SegmentHeader.Verify(start, number, _options.Identity.Incarnation, name);
            if (IntactLink(start, salt) is { } link)
            {
                isUsed = true;
                return link;
            }
        }

        var segment = _loader.Load(file, number, (int)file.Length, out var zeroBytes);
        SegmentHeader.Verify(segment, number, _options.Identity.Incarnation, name);
        var finder = new LinkFinder();
        var scanner = new SegmentScanner(segment, number, salt, _options.SectorBytes, 0, isLast, finder) { ZeroBytes = zeroBytes };
        isUsed = scanner.TryReadBatch() || scanner.Run(0) is { Batches: > 0 } or { LostBatches: > 0 } || !isLast;
        if (isLast && isUsed)
        {
            _newest = segment;
            _newestZeroBytes = zeroBytes;
        }

        // An intact link record counts even if the rest of its batch is lost. Later starts, for which this segment is no longer the newest,
        // use the link in any case. If this start ignored the link, it would replay the previous segment beyond its linked end, and rely on
        // entries that the next start does not find.
        return IntactLink(segment, salt) ?? finder.Link;
    }

    private LinkRecord? IntactLink(ReadOnlySpan<byte> segment, uint salt) =>
        RecordHeader.IsIntact(segment.Slice(_options.SectorBytes, RecordHeader.Bytes), salt)
        && RecordHeader.Read(segment[_options.SectorBytes..]) is { Type: RecordType.Link } header
            ? LinkRecord.Of(header)
            : null;

    private ScanResult Replay(Replayer replay, out RecoveryReport report)
    {
        report = new();
        var last = default(ScanResult);
        var total = _chain.Sum(BytesOf);
        StartLoading(_chain.Count - 1);
        for (var i = _chain.Count - 1; i >= 0; i--)
        {
            var link = _chain[i];
            _segments.Add(link.Segment);
            var isLast = i == 0;
            var number = link.Segment.Number;
            var buffer = isLast ? _newest : _loader.Take();

            // Reading ahead holds a third segment, for which a small heap has no room.
            var readsAhead = !HeapRoom.Process.IsTight;
            if (readsAhead)
            {
                StartLoading(i - 1);
            }

            var segment = buffer.AsSpan(0, BytesOf(link));
            replay.Segment = link.Segment;
            last = new SegmentScanner(segment, number, link.Segment.Salt, _options.SectorBytes, link.FirstSequence, isLast, replay)
            {
                ZeroBytes = isLast ? _newestZeroBytes : 0,
            }.Run(link.NextSequence);
            report = report with
            {
                Segments = report.Segments + 1,
                Bytes = report.Bytes + segment.Length,
                Batches = report.Batches + last.Batches,
                Records = replay.Records,
                TornBytes = last.TornBytes,
                DamagedRecords = report.DamagedRecords + last.DamagedRecords,
                LostBatches = report.LostBatches + last.LostBatches,
            };
            _options.Progress?.Invoke(report.Bytes, total);
            if (!isLast)
            {
                _loader.Return(buffer);
            }

            if (!readsAhead)
            {
                StartLoading(i - 1);
            }
        }

        return last;
    }

    /// <summary>Starts to read a segment while the previous one is processed. The newest is already in memory.</summary>
    private void StartLoading(int i)
    {
        if (i > 0)
        {
            // The buffer gets the size of the later, larger segments, so that it can be reused for them.
            var largest = Math.Max(_chain[i].Segment.Bytes, _chain[1].Segment.Bytes);
            _loader.Start(_chain[i].Segment.File, _chain[i].Segment.Number, BytesOf(_chain[i]), largest);
        }
    }

    private static int BytesOf(Link link) => link.End == 0 ? link.Segment.Bytes : link.End;
}
