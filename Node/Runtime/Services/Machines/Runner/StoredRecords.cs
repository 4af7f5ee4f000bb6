using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Queue.Applications.Records;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// A machine's idempotency records in a snapshot: the negated number of chunks, their lengths, and the chunks, which can be parts. Without
/// records nothing is written, and the section that follows never starts with a negative number.
/// </summary>
/// <param name="ChunksAt">The position of the first chunk.</param>
/// <param name="Lengths">The lengths of the chunks.</param>
internal sealed record StoredRecords(long ChunksAt, int[] Lengths)
{
    public long Bytes { get; } = Lengths.Sum(static length => (long)length);

    public long End => ChunksAt + Bytes;

    /// <exception cref="InvalidDataException">The records are truncated.</exception>
    public static StoredRecords Read(IStoredBytes snapshot, long at)
    {
        var count = -(long)ReadNumbers(snapshot, at, 1)[0];
        if (count <= 0)
        {
            return new(at, []);
        }

        var records = new StoredRecords(at + (sizeof(int) * (count + 1)), ReadNumbers(snapshot, at + sizeof(int), count));
        var isSound = records.End <= snapshot.Length && records.Lengths.All(static length => length is > 0 and <= RecordChunk.BytesMax);
        return isSound ? records : throw Truncated();
    }

    /// <summary>Writes chunks, and refers to those that are parts already.</summary>
    /// <exception cref="IOException">A chunk cannot be read or written.</exception>
    public static void Write(IBufferWriter<byte> output, IStoredBytes[] chunks)
    {
        if (chunks.Length == 0)
        {
            return;
        }

        foreach (var number in chunks.Select(static chunk => (int)chunk.Length).Prepend(-chunks.Length))
        {
            BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), number);
            output.Advance(sizeof(int));
        }

        foreach (var chunk in chunks)
        {
            if (output is IPartWriter parts && chunk is RecordFile file)
            {
                file.WriteTo(parts);
            }
            else if ((output as IPartWriter)?.TryRefer(chunk) != true)
            {
                var length = (int)chunk.Length;
                chunk.Read(0, output.GetSpan(length)[..length]);
                output.Advance(length);
            }
        }
    }

    /// <summary>Opens the chunks. The caller disposes of each, and they outlast <c>snapshot</c>.</summary>
    public IStoredBytes[] Open(SharedStoredBytes snapshot)
    {
        var chunks = new IStoredBytes[Lengths.Length];
        var at = ChunksAt;
        for (var i = 0; i < chunks.Length; at += Lengths[i++])
        {
            chunks[i] = snapshot.OpenPart(at) ?? new SnapshotRange(snapshot.Share(), at, Lengths[i]);
        }

        return chunks;
    }

    /// <summary>Reads all chunks, which compares their checksums.</summary>
    /// <exception cref="IOException">One is damaged.</exception>
    public void Verify(IStoredBytes snapshot)
    {
        var buffer = new byte[Math.Min(Bytes, RecordChunk.BytesMax)];
        for (var at = ChunksAt; at < End; at += buffer.Length)
        {
            snapshot.Read(at, buffer.AsSpan(0, (int)Math.Min(buffer.Length, End - at)));
        }
    }

    private static int[] ReadNumbers(IStoredBytes snapshot, long at, long count)
    {
        var bytes =
            sizeof(int) * count <= Math.Min(snapshot.Length - at, Array.MaxLength) ? new byte[sizeof(int) * count] : throw Truncated();
        snapshot.Read(at, bytes);
        return [.. Enumerable.Range(0, (int)count).Select(i => BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(sizeof(int) * i)))];
    }

    private static InvalidDataException Truncated() => new("the snapshot of a machine is truncated");
}
