using Wetware.Core;

namespace Wetware.Queue.Applications.Records;

/// <summary>
/// Consecutive records of a <see cref="RecordLog"/>, which are stored and deleted together. A lookup reads one block of them. The chunk is
/// in memory until it is sealed.
/// </summary>
internal sealed class RecordChunk(int number)
{
    /// <summary>The size that no chunk exceeds. It holds several records with the largest reply.</summary>
    public const int BytesMax = 1 << 20;

    /// <summary>The bits of a block's number.</summary>
    public const int BlockBits = 8;

    /// <summary>A block ends with the record that gives it this size, which is a page of the disk.</summary>
    private const int BlockBytesMin = BytesMax >> BlockBits;

    // A file's checksum covers only the whole file, so each block has its own in memory.
    private readonly List<(int Start, uint Checksum)> _blocks = [];

    // The records until the chunk is sealed. Written bytes never change, so a capture shares them.
    private byte[] _open = [];

    public int Number => number;

    /// <summary>The records once the chunk is sealed; null before.</summary>
    public IStoredBytes? Stored { get; private set; }

    /// <summary>The records of a chunk that is not sealed.</summary>
    public ReadOnlyMemory<byte> Written => _open.AsMemory(0, Bytes);

    public int Bytes { get; private set; }

    /// <summary>The latest expiry of its records.</summary>
    public ulong Expiry { get; private set; }

    public int Blocks => _blocks.Count;

    public long BytesHeld => _open.Length + (_blocks.Capacity * (long)(sizeof(int) + sizeof(uint)));

    /// <summary>Appends a record to the last block, or to a new one.</summary>
    public void Add(scoped in IdempotencyRecord record)
    {
        var end = Bytes + record.Bytes;
        Invariant.Check(Stored is null && end <= BytesMax);
        if (end > _open.Length)
        {
            // Most machines have few records, and never need more than the first block.
            Array.Resize(ref _open, end <= BlockBytesMin ? BlockBytesMin : BytesMax);
        }

        record.Write(_open.AsSpan(Bytes));
        Count(record);
    }

    /// <summary>Like <see cref="Add"/>, for a record whose bytes are stored already.</summary>
    public void Count(scoped in IdempotencyRecord record)
    {
        if (_blocks.Count == 0 || Bytes - _blocks[^1].Start >= BlockBytesMin)
        {
            _blocks.Add((Bytes, 0));
        }

        Bytes += record.Bytes;
        Expiry = Math.Max(Expiry, record.Expiry);
    }

    /// <summary>Frees the memory of the records. From here on, they are read from <c>stored</c>, whose content is <c>bytes</c>.</summary>
    public void Seal(IStoredBytes stored, ReadOnlySpan<byte> bytes)
    {
        Invariant.Check(Stored is null && bytes.Length == Bytes && Blocks <= 1 << BlockBits);
        for (var block = 0; block < Blocks; block++)
        {
            var start = _blocks[block].Start;
            _blocks[block] = (start, Crc32C.Of(bytes[start..EndOf(block)]));
        }

        Stored = stored;
        _open = [];
    }

    /// <summary>Returns the records of a block. They may be in <c>buffer</c>, which grows as needed.</summary>
    /// <exception cref="IOException">They cannot be read, or are damaged.</exception>
    public ReadOnlySpan<byte> Read(int block, scoped ref byte[] buffer)
    {
        var (start, checksum) = _blocks[block];
        var length = EndOf(block) - start;
        if (Stored is null)
        {
            return _open.AsSpan(start, length);
        }

        buffer = buffer.Length < length ? new byte[length] : buffer;
        var bytes = buffer.AsSpan(0, length);
        Stored.Read(start, bytes);
        if (Crc32C.Of(bytes) != checksum)
        {
            // Only a read of the whole file makes its store notice the damage, and start the repair.
            Stored.Read(0, new byte[Bytes]);
            throw new IOException("a block of idempotency records is damaged");
        }

        return bytes;
    }

    private int EndOf(int block) => block + 1 < Blocks ? _blocks[block + 1].Start : Bytes;
}
