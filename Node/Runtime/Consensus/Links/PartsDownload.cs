using System.Buffers;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;
using Parts = Wetware.Protocol.Wire.Consensus.Parts;

namespace Wetware.Host.Consensus.Links;

/// <summary>
/// Fetches those parts of another member's snapshot that this node lacks, and then the bytes between the parts. Each is written once, to
/// the file in which it stays. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Length and CRC only find a candidate for a part: among 100,000 parts of one length, two probably share a CRC. SHA-256 decides.
/// </remarks>
/// <param name="source">The snapshot, whose reference the caller keeps.</param>
/// <param name="size">The bytes of its data.</param>
/// <param name="log">The log. Only what is safe on any thread is used.</param>
/// <param name="group">The group.</param>
/// <param name="time">The clock of the node.</param>
internal sealed class PartsDownload(Parts.Client source, long size, WriteAheadLog log, GroupId group, TimeProvider time) : IDisposable
{
    /// <summary>The bytes that are requested at once. Heartbeats can wait behind them.</summary>
    private const int WindowBytes = 4 * PartsServer.PieceBytes;

    /// <summary>The longest table: that of the most chunks that a state can have, and as many other parts.</summary>
    private const int TableBytesMax = 2 * Queue.Limits.PayloadChunksMax * PartTable.RowBytes;

    private static readonly TimeSpan s_answerWithin = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_deletionPause = TimeSpan.FromMilliseconds(50);

    private PartTable _table = new();

    // For each row of the table, the local part that this object holds; the default for none.
    private PartReference[] _local = [];
    private byte[] _buffer = new byte[WindowBytes];

    /// <summary>Called with the position in the snapshot, as the download proceeds.</summary>
    public Action<long>? Progress { get; init; }

    private PartStore Store => log.Snapshots.Parts;

    private PartReference[] Held => Array.FindAll(_local, static part => part != default);

    /// <summary>Reads the table of parts, and finds those that this node seems to have.</summary>
    /// <exception cref="InvalidDataException">The table is malformed.</exception>
    public async Task BeginAsync(CancellationToken stop)
    {
        var rows = new ArrayBufferWriter<byte>();
        for (var before = -1; rows.WrittenCount > before && rows.WrittenCount <= TableBytesMax; )
        {
            before = rows.WrittenCount;
            using var limit = stop.WithTimeout(s_answerWithin, time);
            using var answer = source.Table((uint)before, limit.Token);
            var results = await answer.ConfigureAwait(false);
            rows.Write(results.Rows.Span);
        }

        var isWhole = size >= 0 && rows.WrittenCount <= TableBytesMax && rows.WrittenCount % PartTable.RowBytes == 0;
        _table = (isWhole ? PartTable.Decode(rows.WrittenSpan, size) : null)
            ?? throw new InvalidDataException("its table of parts is malformed");
        await Task.Run(
                () =>
                {
                    _local = Store.HoldSimilar(_table.Parts);
                    log.Snapshots.Received.Clear(group);
                    log.Snapshots.Received.Add(group, Held);
                },
                stop
            )
            .ConfigureAwait(false);
    }

    /// <summary>By how many bytes the disk is too small for what is missing, once unused files are gone; 0 if it fits.</summary>
    public async Task<long> MeasureLackAsync(SnapshotWriter writer, CancellationToken stop)
    {
        var missing = size - writer.Bytes - _local.Sum(static part => (long)part.Bytes);
        var retry = new Retry(s_deletionPause, time) { Timeout = s_answerWithin };
        while (missing > log.Room.TransferRoomBytes && (Store.IsDeleting || Store.IsCompacting) && !retry.HasExpired)
        {
            await retry.DelayAsync(stop).ConfigureAwait(false);
        }

        return Math.Max(0, missing - log.Room.TransferRoomBytes);
    }

    /// <summary>Reads the beginning of the data.</summary>
    public async Task<IStoredBytes> ReadHeadAsync(CancellationToken stop) =>
        new Queue.Applications.Records.MemoryChunk(
            (await ReadAsync(0, (int)Math.Min(size, WindowBytes), stop).ConfigureAwait(false)).ToArray()
        );

    /// <summary>What <see cref="Shed"/> would free. Parts within segments that the log still uses free nothing.</summary>
    public long MeasureObsolete(in SnapshotMetadata own) =>
        Store
            .HeldFor(FileNames.Snapshot(group, own.Index, own.Term))
            .Except(_local)
            .Sum(part => Store.Files.Segments.Find(part.Number) is { Segment: > 0, IsRetained: false } ? 0L : part.Bytes);

    /// <summary>Deletes the parts of this node's snapshot that the new one does not have. It can never be loaded again.</summary>
    public void Shed(in SnapshotMetadata own) => Store.ReleaseFor(FileNames.Snapshot(group, own.Index, own.Term), except: []);

    /// <summary>Gives a writer all data. It continues after the bytes between the parts that the writer has from an earlier transfer.</summary>
    /// <exception cref="InvalidDataException">The data does not match its table.</exception>
    public async Task RunAsync(SnapshotWriter writer, CancellationToken stop)
    {
        if (writer.Bytes > size - _table.Bytes)
        {
            writer.Discard();
            throw new InvalidDataException("an earlier transfer has left other data");
        }

        var table = new PartTable();
        for (var row = 0; row < _local.Length; row++)
        {
            if (!await HasAsync(row, stop).ConfigureAwait(false))
            {
                await FetchAsync(row, stop).ConfigureAwait(false);
            }

            table.Add(_table.Positions[row], _local[row]);
            Progress?.Invoke(_table.Positions[row]);
        }

        for (var at = 0L; at < size; )
        {
            var (part, position, bytes) = _table.Locate(at);
            if (part is null && position < writer.Bytes)
            {
                bytes = Math.Min(bytes, writer.Bytes - position);
            }
            else if (part is null)
            {
                bytes = Math.Min(Math.Min(bytes, size - at), WindowBytes);
                var data = await ReadAsync(at, (int)bytes, stop).ConfigureAwait(false);
                await Task.Run(() => writer.Write(data.Span), stop).ConfigureAwait(false);
                Progress?.Invoke(at);
            }

            at += bytes;
        }

        await Task.Run(() => writer.Interleave(table), stop).ConfigureAwait(false);
    }

    public void Dispose()
    {
        Store.Release(Held);
        _local = [];
    }

    private async Task<bool> HasAsync(int row, CancellationToken stop)
    {
        var candidate = _local[row];
        if (candidate == default)
        {
            return false;
        }

        using var limit = stop.WithTimeout(s_answerWithin, time);
        using var answer = source.Hash((ulong)_table.Positions[row], limit.Token);
        var own = await Task.Run(() => HashOf(candidate), stop).ConfigureAwait(false);
        var theirs = await answer.ConfigureAwait(false);
        return own is not null && theirs.Sha256.Span.SequenceEqual(own);
    }

    private byte[]? HashOf(PartReference part)
    {
        var bytes = BufferOf(part.Bytes).Span;
        return Store.TryReadUnverified(part, 0, bytes) ? SHA256.HashData(bytes) : null;
    }

    private async Task FetchAsync(int row, CancellationToken stop)
    {
        var data = await ReadAsync(_table.Positions[row], _table.Parts[row].Bytes, stop).ConfigureAwait(false);
        await Task.Run(() => Keep(row, data.Span), stop).ConfigureAwait(false);
    }

    private void Keep(int row, ReadOnlySpan<byte> data)
    {
        using var file = Store.Write(data);
        var part = Store.Find(file)!.Value;
        if (part.Checksum != _table.Parts[row].Checksum)
        {
            throw new InvalidDataException("a part does not match its checksum");
        }

        Store.Hold([part]);
        Store.Release(_local[row] == default ? [] : [_local[row]]);
        _local[row] = part;
        log.Snapshots.Received.Add(group, [part]);
    }

    /// <returns>Valid until the next call.</returns>
    private async Task<Memory<byte>> ReadAsync(long position, int count, CancellationToken stop)
    {
        var data = BufferOf(count);
        var starts = Enumerable.Range(0, ((count - 1) / PartsServer.PieceBytes) + 1).Select(static piece => piece * PartsServer.PieceBytes);
        foreach (var window in starts.Chunk(WindowBytes / PartsServer.PieceBytes))
        {
            await Task.WhenAll(window.Select(ReadPieceAsync)).ConfigureAwait(false);
        }

        return data;

        async Task ReadPieceAsync(int start)
        {
            var piece = data.Slice(start, Math.Min(PartsServer.PieceBytes, count - start));
            using var limit = stop.WithTimeout(s_answerWithin, time);
            using var answer = source.Read((ulong)(position + start), (uint)piece.Length, limit.Token);
            var bytes = (await answer.ConfigureAwait(false)).Bytes;
            if (bytes.Length != piece.Length)
            {
                throw new InvalidDataException("its snapshot has another size than announced");
            }

            bytes.Span.CopyTo(piece.Span);
        }
    }

    private Memory<byte> BufferOf(int bytes)
    {
        _buffer = _buffer.Length < bytes ? LargeArrays.Allocate(bytes) : _buffer;
        return _buffer.AsMemory(0, bytes);
    }
}
