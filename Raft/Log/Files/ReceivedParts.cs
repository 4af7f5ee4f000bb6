using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Keeps the parts of an interrupted transfer, also over a restart, so that the next one need not fetch them. Each group has a list in a
/// file. It is never synced, because a transfer compares the hash of each part that it reuses. Safe for concurrent use.
/// </summary>
/// <remarks>A row has the part's number in 8 bytes, and its length, its checksum and the row's checksum in 4 each.</remarks>
internal sealed class ReceivedParts(IFileSystem files, PartStore store)
{
    /// <summary>The calls of <see cref="Expire"/> after which an unused list goes: its group has caught up by entries, or moved away.</summary>
    public const int LooksMax = 600;

    private const int RowBytes = 20;
    private const int ChecksumAt = RowBytes - sizeof(uint);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _usedAt = [with(StringComparer.Ordinal)];
    private long _looks;

    /// <summary>Reads a list when the log is opened. The files of some parts may be missing.</summary>
    public List<PartReference> Load(string name)
    {
        using var file = files.Open(name);
        var parts = new List<PartReference>();
        Span<byte> row = stackalloc byte[RowBytes];
        while (
            file.ReadAt(row, (long)parts.Count * RowBytes) == RowBytes
            && BinaryPrimitives.ReadUInt32LittleEndian(row[ChecksumAt..]) == Crc32C.Of(row[..ChecksumAt])
        )
        {
            parts.Add(
                new(
                    BinaryPrimitives.ReadUInt64LittleEndian(row),
                    BinaryPrimitives.ReadInt32LittleEndian(row[8..]),
                    BinaryPrimitives.ReadUInt32LittleEndian(row[12..])
                )
            );
        }

        _usedAt[name] = 0;
        return parts;
    }

    /// <summary>Adds parts that the caller holds to the list of a group.</summary>
    public void Add(GroupId group, IReadOnlyList<PartReference> parts)
    {
        var rows = new byte[parts.Count * RowBytes];
        for (var i = 0; i < parts.Count; i++)
        {
            var row = rows.AsSpan(i * RowBytes);
            BinaryPrimitives.WriteUInt64LittleEndian(row, parts[i].Number);
            BinaryPrimitives.WriteInt32LittleEndian(row[8..], parts[i].Bytes);
            BinaryPrimitives.WriteUInt32LittleEndian(row[12..], parts[i].Checksum);
            BinaryPrimitives.WriteUInt32LittleEndian(row[ChecksumAt..], Crc32C.Of(row[..ChecksumAt]));
        }

        var name = FileNames.Received(group);
        lock (_gate)
        {
            using var file = _usedAt.ContainsKey(name) ? files.Open(name) : store.Files.Create(name);
            _usedAt[name] = _looks;
            store.HoldFor(name, parts);
            file.WriteAt(rows, file.Length / RowBytes * RowBytes);
        }
    }

    public void Clear(GroupId group) => Clear(FileNames.Received(group));

    /// <summary>Call it once a second. It does not wait for a transfer that is writing.</summary>
    public void Expire()
    {
        if (!_gate.TryEnter())
        {
            return;
        }

        try
        {
            _looks++;
            foreach (var (name, at) in _usedAt)
            {
                if (_looks - at > LooksMax)
                {
                    Clear(name);
                }
            }
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void Clear(string name)
    {
        lock (_gate)
        {
            if (_usedAt.Remove(name))
            {
                store.Files.Change(() => files.Delete(name));
                store.ReleaseFor(name);
            }
        }
    }
}
