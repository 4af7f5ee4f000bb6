using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Prepares the next segment while the current one fills: it reserves the file, writes zeros and the header, syncs and renames it. A sync
/// is several times faster if the file system has already allocated the blocks.
/// </summary>
internal sealed class SegmentMaker(IFileSystem files, LogIdentity identity, SegmentSizes sizes, int sectorBytes, Ballast? ballast = null)
{
    private const int ChunkBytes = 1 << 20;
    private const int ChunksPerSync = 8;

    private static readonly AlignedBytes Zeros = new(ChunkBytes);

    // Names of unused segments whose blocks are reused.
    private readonly Queue<string> _spares = new();
    private IBackgroundWork? _work;
    private Segment? _made;
    private ulong _number;
    private int _bytes;
    private volatile bool _isHurried;
    private volatile bool _isThrottled;

    /// <summary>Whether a segment is ready or being prepared.</summary>
    public bool IsBusy => _work is not null;

    /// <summary>Whether there was no room for the last requested segment.</summary>
    public bool IsShort { get; private set; }

    /// <summary>Whether a segment is ready.</summary>
    public bool IsReady => _work is { IsDone: true } && _made is not null;

    /// <summary>Whether a segment is being written.</summary>
    public bool IsWorking => _work is { IsDone: false };

    /// <summary>The size of the last requested segment.</summary>
    public int Bytes => _bytes;

    /// <summary>
    /// Sets whether there is time before the next segment is needed. If so, its zeros are written slowly, so that they do not delay the
    /// log's syncs.
    /// </summary>
    public void Throttle(bool hasTime) => _isThrottled = hasTime;

    /// <summary>Deletes the files that were kept for reuse.</summary>
    public void DeleteSpares()
    {
        while (_spares.TryDequeue(out var spare))
        {
            files.Delete(spare);
        }
    }

    /// <summary>Deletes the segment that is ready.</summary>
    public void Discard()
    {
        Invariant.Check(IsReady);
        Stop();
        files.Delete(FileNames.Segment(_number));
    }

    /// <summary>
    /// Checks whether preparing the next segment failed because there was no room. If so, <c>Start</c> can be called again.
    /// </summary>
    public void Look()
    {
        if (_work is not { IsDone: true })
        {
            return;
        }

        try
        {
            _work.Wait();
            IsShort = false;
        }
        catch (DiskFullException)
        {
            (_work, IsShort) = (null, true);
        }
    }

    /// <summary>Adds a file that no segment needs any more, for reuse.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="isWanted">False deletes the file. So does true if enough files are kept already.</param>
    public void Reuse(string name, bool isWanted)
    {
        if (isWanted && _spares.Count < LogLimits.SpareSegmentsMax)
        {
            _spares.Enqueue(name);
        }
        else
        {
            files.Delete(name);
        }
    }

    /// <summary>Starts making segment <paramref name="number"/> ahead of its use, if the disk has room for it.</summary>
    /// <param name="number">Its number.</param>
    /// <param name="bytes">Its size.</param>
    /// <param name="isForBulk">Whether its batches will be so large that writing zeros first costs more than it saves.</param>
    public void Start(ulong number, int bytes, bool isForBulk = false) => Begin(number, bytes, isForBulk, isAhead: true);

    /// <summary>
    /// Waits for the prepared segment and returns it. A new one is made if the prepared one is smaller than <paramref name="bytes"/>.
    /// </summary>
    /// <exception cref="DiskFullException">There is no room. Another call tries again.</exception>
    /// <param name="number">Its number.</param>
    /// <param name="bytes">Its minimum size.</param>
    /// <param name="isForBulk">
    /// Whether a large entry is waiting. If so, the rest of the zero-filling is skipped, because it could take longer than an election
    /// timeout.
    /// </param>
    public Segment Take(ulong number, int bytes, bool isForBulk = false)
    {
        _isHurried = isForBulk;
        _isThrottled = false;
        if (_work is not null && _bytes < bytes)
        {
            // The prepared segment is too small. Its file need not be deleted, because the new one gets the same name and replaces it.
            Stop();
        }

        if (_work is null)
        {
            Begin(number, bytes, isForBulk: false, isAhead: false);
        }

        Invariant.Check(_number == number);
        try
        {
            return Finish();
        }
        catch (DiskFullException)
        {
            // The disk was full when the preparation began, which may be long ago. So it is tried once more.
            Begin(number, bytes, isForBulk: false, isAhead: false);
            return Finish();
        }
    }

    /// <summary>Waits for work in progress, and releases its result.</summary>
    public void Stop()
    {
        if (_work is null)
        {
            return;
        }

        try
        {
            _work.Wait();
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            // The segment is no longer needed, so the reason for the failure does not matter.
            _made = null;
        }

        _work = null;
        _made?.Dispose();
        _made = null;
    }

    private void Begin(ulong number, int bytes, bool isForBulk, bool isAhead)
    {
        Invariant.Check(_work is null);
        var spare = bytes == sizes.Full && _spares.Count > 0 ? _spares.Dequeue() : null;
        (_number, _bytes) = (number, bytes);
        _work = files.Start(() =>
        {
            // An allocation that fails holds all free space for a moment, in which the node could not write its other files.
            if (isAhead && spare is null && (ballast?.FreeBytes ?? files.FreeBytes) < bytes)
            {
                throw new DiskFullException($"no room for a segment of {bytes} bytes in {files.Name}");
            }

            _made = Make(number, bytes, spare, isForBulk);
        });
    }

    private Segment Finish()
    {
        try
        {
            _work!.Wait();
        }
        finally
        {
            _work = null;
            _isHurried = false;
        }

        var made = _made!;
        (_made, IsShort) = (null, false);
        return made;
    }

    private Segment Make(ulong number, int bytes, string? spare, bool isForBulk)
    {
        var temporary = FileNames.Segment(number) + FileNames.Temporary;
        var file = Acquire(temporary, bytes, spare);
        var isPadded = bytes < sizes.Full && sizes.Pads;
        try
        {
            if (isPadded)
            {
                file.WriteAt(Zeros.Slice(0, sectorBytes), sizes.Full - sectorBytes);
            }

            // For large batches, a new file gets no zeros: its reserved space already reads as zeros. Only its last sector is written,
            // which sets its length.
            Fill(file, number, isForBulk && spare is null ? bytes - sectorBytes : 0, bytes, isNew: spare is null);
            files.Rename(temporary, FileNames.Segment(number));
            files.SyncFolder();
        }
        catch (DiskFullException)
        {
            file.Dispose();
            files.Delete(temporary);
            throw;
        }
        catch
        {
            file.Dispose();
            throw;
        }

        return new(number, file, identity.Incarnation) { Bytes = bytes, IsPadded = isPadded };
    }

    private IFile Acquire(string temporary, int bytes, string? spare)
    {
        while (spare is null)
        {
            try
            {
                return files.Create(temporary, bytes);
            }
            catch (DiskFullException) when (ballast?.FreeBytes >= bytes && ballast.TryRelease(kept: 0))
            {
                continue;
            }
        }

        // The removal of the old name must be durable before the old contents are overwritten. Otherwise, a crash could leave the old name
        // with new contents.
        files.Rename(spare, temporary);
        files.SyncFolder();
        return files.Open(temporary);
    }

    private void Fill(IFile file, ulong number, int from, int bytes, bool isNew)
    {
        for (var at = from; at < bytes; at += ChunkBytes)
        {
            at = isNew && _isHurried ? bytes - sectorBytes : at;
            file.WriteUncached(Zeros.Slice(0, Math.Min(ChunkBytes, bytes - at)), at, _isThrottled);
            if (at / ChunkBytes % ChunksPerSync == ChunksPerSync - 1)
            {
                // Syncing every few chunks keeps the log's own syncs from waiting behind one large flush.
                file.Sync();
            }
        }

        var header = new byte[sectorBytes];
        SegmentHeader.Write(header, number, identity.Incarnation);
        if (bytes < sizes.Full)
        {
            SegmentHeader.WriteSize(header, bytes);
        }

        file.WriteAt(header, 0);
        file.Sync();
    }
}
