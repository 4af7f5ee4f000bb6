using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Queue;
using Wetware.Queue.Applications.Records;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Writes the full chunks of a machine's idempotency records to parts, in the background. A chunk that cannot be written stays in memory,
/// where it counts towards the node's budget, until a snapshot writes it. Only the machine's thread adds chunks, ends writes and disposes
/// of this object. The rest is safe for concurrent use.
/// </summary>
/// <param name="files">Writes the parts, and is disposed of with this; null to leave that to snapshots.</param>
internal sealed class RecordFiles(IPayloadFiles? files) : IRecordStore, IDisposable
{
    private readonly ConcurrentDictionary<RecordFile, bool> _all = new();
    private readonly Dictionary<long, RecordFile> _writing = [];
    private long _lastWrite;
    private long _bytesHeld;
    private long _partBytes;
    private volatile bool _hasFailedRead;

    /// <summary>The bytes of the chunks in memory.</summary>
    public long BytesHeld => Volatile.Read(ref _bytesHeld);

    /// <summary>The bytes of the chunks that a snapshot need not write.</summary>
    public long PartBytes => Volatile.Read(ref _partBytes);

    /// <summary>Whether a chunk is damaged, or a read has failed.</summary>
    public bool IsDamaged => _all.Any(static one => one.Key.IsDamaged) || _hasFailedRead;

    public IStoredBytes Add(ReadOnlyMemory<byte> chunk)
    {
        EndWrites();
        var file = Adopt(new MemoryChunk(chunk));
        if (files is not null)
        {
            _writing.Add(++_lastWrite, file.Share());
            files.Write(_lastWrite, chunk);
        }

        return file;
    }

    /// <summary>Takes over a chunk, such as one of a snapshot.</summary>
    public RecordFile Adopt(IStoredBytes chunk)
    {
        var file = new RecordFile(this, chunk);
        _all[file] = true;
        return file;
    }

    /// <summary>Frees the memory of the chunks that have been written.</summary>
    public void EndWrites()
    {
        while (_writing.Count > 0 && files!.TryEnd(out var write, out var part))
        {
            using var file = _writing[write];
            _writing.Remove(write);
            if (part is not null)
            {
                file.MoveTo(part);
            }
        }
    }

    public void Charge(long bytesHeld, long partBytes)
    {
        Invariant.Check(Interlocked.Add(ref _bytesHeld, bytesHeld) >= 0);
        Invariant.Check(Interlocked.Add(ref _partBytes, partBytes) >= 0);
    }

    public void ReportFailedRead() => _hasFailedRead = true;

    public void Forget(RecordFile file) => _all.TryRemove(file, out _);

    public void Dispose()
    {
        files?.Dispose();
        foreach (var file in _writing.Values)
        {
            file.Dispose();
        }

        _writing.Clear();
    }
}
