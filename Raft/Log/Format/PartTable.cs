using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// Says which ranges of a snapshot's data are in parts, which are immutable files that snapshots share. The snapshot's own file has the
/// other bytes, and then this table. A row's little-endian fields and their sizes in bytes: position in the data 8, number of the file 8,
/// length 4, checksum 4. Invariant: the parts are in order and do not overlap.
/// </summary>
internal sealed class PartTable
{
    public const int RowBytes = 24;

    private readonly List<long> _positions = [];
    private readonly List<long> _ownPositions = [];
    private readonly List<PartReference> _parts = [];

    public IReadOnlyList<PartReference> Parts => _parts;

    /// <summary>Where each of the <see cref="Parts"/> begins in the data.</summary>
    public IReadOnlyList<long> Positions => _positions;

    /// <summary>The total size of all parts in bytes.</summary>
    public long Bytes { get; private set; }

    private long End => _parts.Count == 0 ? 0 : _positions[^1] + _parts[^1].Bytes;

    /// <summary>Decodes a table; null if it does not describe data of this length.</summary>
    public static PartTable? Decode(ReadOnlySpan<byte> rows, long dataBytes)
    {
        var table = new PartTable();
        for (; !rows.IsEmpty; rows = rows[RowBytes..])
        {
            var position = BinaryPrimitives.ReadInt64LittleEndian(rows);
            var part = new PartReference(
                BinaryPrimitives.ReadUInt64LittleEndian(rows[8..]),
                BinaryPrimitives.ReadInt32LittleEndian(rows[16..]),
                BinaryPrimitives.ReadUInt32LittleEndian(rows[20..])
            );
            if (part.Bytes is <= 0 or > LogLimits.PartBytesMax || position < table.End || position > dataBytes - part.Bytes)
            {
                return null;
            }

            table.Add(position, part);
        }

        return table;
    }

    public void Add(long position, PartReference part)
    {
        Invariant.Check(position >= End && part.Bytes > 0);
        _positions.Add(position);
        _ownPositions.Add(position - Bytes);
        _parts.Add(part);
        Bytes += part.Bytes;
    }

    /// <summary>Finds where a byte of the data is stored.</summary>
    /// <returns>Its part, or null for the snapshot's own file; its position there; and how many bytes can follow there at most.</returns>
    public (PartReference? Part, long Position, long Bytes) Locate(long position)
    {
        var found = _positions.BinarySearch(position);
        var row = found >= 0 ? found : ~found - 1;
        var untilNext = row + 1 < _parts.Count ? _positions[row + 1] - position : long.MaxValue;
        if (row < 0)
        {
            return (null, position, untilNext);
        }

        var (part, skip) = (_parts[row], position - _positions[row]);
        return skip < part.Bytes ? (part, skip, part.Bytes - skip) : (null, _ownPositions[row] + skip - part.Bytes, untilNext);
    }

    public byte[] Encode()
    {
        var rows = new byte[_parts.Count * RowBytes];
        for (var i = 0; i < _parts.Count; i++)
        {
            var row = rows.AsSpan(i * RowBytes);
            BinaryPrimitives.WriteInt64LittleEndian(row, _positions[i]);
            BinaryPrimitives.WriteUInt64LittleEndian(row[8..], _parts[i].Number);
            BinaryPrimitives.WriteInt32LittleEndian(row[16..], _parts[i].Bytes);
            BinaryPrimitives.WriteUInt32LittleEndian(row[20..], _parts[i].Checksum);
        }

        return rows;
    }
}
