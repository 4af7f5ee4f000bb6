using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// A small file that shows whether a log's folder is a copy, and stores the <see cref="Marks"/> of its groups. It contains its own birth
/// time, which a copy cannot keep. A file that is missing or damaged is no evidence. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Each save creates the file anew. An operator copies the folder on Monday, and on Friday copies those files over the present ones.
/// That keeps the birth time of each present file. But Friday's stamp was born on Friday, and now says "Monday".
/// <para>
/// So a stamp that cannot be renewed, as on a full disk, would vouch for Monday's files. It gets another name instead, which needs no room.
/// A folder with that name counts as a copy, and so does any copy that is taken of it.
/// </para>
/// <para>
/// The file has a CRC-32C and then 64-bit numbers, all little-endian: the birth time, and for each group its id, 1 if it is suspect, the
/// number of its marks, and the member, term and index of each.
/// </para>
/// </remarks>
internal sealed class FolderStamp
{
    /// <summary>The largest file that is read. It has room for more than 10,000 groups.</summary>
    private const int BytesMax = 16 << 20;

    private const string Draft = FileNames.Stamp + FileNames.Temporary;

    private readonly IFileSystem _files;

    // Guards the groups. It is never held while the disk works, because the Raft loop takes it.
    private readonly Lock _gate = new();
    private readonly SortedDictionary<GroupId, Marks> _groups = [];

    // Guards the file, and the values that it has.
    private readonly Lock _saving = new();
    private (GroupId Group, Marks.Value Value)[]? _saved;
    private bool _isStale;
    private bool _isClosed;

    private FolderStamp(IFileSystem files) => _files = files;

    /// <summary>Whether this start has found the folder to be a copy. It may be a current one, as after a move to another disk.</summary>
    public bool IsCopy { get; private set; }

    /// <summary>Reads the stamp. The caller holds the lock of the log.</summary>
    /// <param name="files">The folder of the log.</param>
    /// <param name="groups">The groups of the log. In a copy, all are suspect.</param>
    public static FolderStamp Open(IFileSystem files, IEnumerable<GroupId> groups)
    {
        var stamp = new FolderStamp(files) { _isStale = files.List().Contains(FileNames.StaleStamp) };
        var stored = stamp.Read(stamp._isStale ? FileNames.StaleStamp : FileNames.Stamp, out var recorded);
        var birth = files.BirthOf(FileNames.Stamp);
        stamp.IsCopy = stamp._isStale || (recorded != 0 && birth != 0 && recorded != birth);
        foreach (var group in groups)
        {
            var value = stored.GetValueOrDefault(group, Marks.Value.None);
            stamp._groups[group] = new(stamp.IsCopy ? value with { IsSuspect = true } : value);
        }

        return stamp;
    }

    public Marks Of(GroupId group)
    {
        lock (_gate)
        {
            return _groups.TryGetValue(group, out var marks) ? marks : _groups[group] = new(Marks.Value.None);
        }
    }

    /// <summary>Drops what is known of a group whose replica is deleted or founded anew.</summary>
    public void Forget(GroupId group)
    {
        lock (_gate)
        {
            _groups.Remove(group);
        }
    }

    /// <summary>Writes a new stamp at the first call, and then whenever marks have changed, as they do while the log grows.</summary>
    /// <returns>The failure of the disk, if any. The folder then counts as a copy at a start, until a later call has succeeded.</returns>
    /// <exception cref="IOException">The stamp can be neither renewed nor withdrawn. The member must stop.</exception>
    public Exception? Save()
    {
        lock (_saving)
        {
            if (_isClosed || FindChanged() is not { } values)
            {
                return null;
            }

            try
            {
                using (var file = _files.Create(Draft, 0))
                {
                    file.WriteAt(Encode(_files.BirthOf(Draft), values), 0);
                    file.Sync();
                }

                _files.Rename(Draft, FileNames.Stamp);
                if (_isStale)
                {
                    _files.Delete(FileNames.StaleStamp);
                    _isStale = false;
                }

                _files.SyncFolder();
                _saved = values;
                return null;
            }
            catch (Exception failure) when (IsOfDisk(failure))
            {
                _saved = null;
                Withdraw();
                return failure;
            }
        }
    }

    /// <summary>Saves for the last time, before the lock of the log is released.</summary>
    public void Close()
    {
        lock (_saving)
        {
            try
            {
                _ = Save();
            }
            catch (IOException)
            {
                // The member stops anyway.
            }

            _isClosed = true;
        }
    }

    private static bool IsOfDisk(Exception failure) => failure is IOException or DiskFullException or UnauthorizedAccessException;

    private static byte[] Encode(long birth, (GroupId Group, Marks.Value Value)[] groups)
    {
        List<ulong> numbers = [(ulong)birth];
        foreach (var (group, value) in groups)
        {
            numbers.AddRange(group.Value, value.IsSuspect ? 1UL : 0, (ulong)value.Seen.Length);
            foreach (var mark in value.Seen)
            {
                numbers.AddRange(mark.Member.Value, mark.Term.Value, mark.Index.Value);
            }
        }

        var bytes = new byte[sizeof(uint) + (numbers.Count * sizeof(ulong))];
        var body = bytes.AsSpan(sizeof(uint));
        for (var i = 0; i < numbers.Count; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(body[(i * sizeof(ulong))..], numbers[i]);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Of(body));
        return bytes;
    }

    private void Withdraw()
    {
        try
        {
            if (!_isStale)
            {
                MarkStale();
                _isStale = true;
            }

            _files.SyncFolder();
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            // A sync that fails, as without a free file descriptor, is repeated with the next save.
            if (!_isStale)
            {
                throw new IOException($"the stamp of {_files.Name} can be neither renewed nor withdrawn: {failure.Message}", failure);
            }
        }
    }

    private void MarkStale()
    {
        try
        {
            _files.Rename(FileNames.Stamp, FileNames.StaleStamp);
        }
        catch (FileNotFoundException)
        {
            _files.Create(FileNames.StaleStamp, 0).Dispose();
        }
    }

    /// <summary>The values of all groups; null if the file has them already.</summary>
    private (GroupId Group, Marks.Value Value)[]? FindChanged()
    {
        lock (_gate)
        {
            var isSaved =
                _saved?.Length == _groups.Count
                && Array.TrueForAll(_saved, one => ReferenceEquals(_groups.GetValueOrDefault(one.Group)?.Current, one.Value));
            return isSaved ? null : [.. _groups.Select(static one => (one.Key, one.Value.Current))];
        }
    }

    private Dictionary<GroupId, Marks.Value> Read(string name, out long birth)
    {
        try
        {
            using var file = _files.Open(name);
            var bytes = new byte[Math.Min(file.Length, BytesMax)];
            using var input = new BinaryReader(new MemoryStream(bytes, 0, file.ReadAt(bytes, 0)));
            if (input.ReadUInt32() == Crc32C.Of(bytes.AsSpan(sizeof(uint))))
            {
                birth = input.ReadInt64();
                return ReadGroups(input);
            }
        }
        catch (IOException)
        {
            // The file is missing, unreadable or truncated.
        }

        birth = 0;
        return [];
    }

    private static Dictionary<GroupId, Marks.Value> ReadGroups(BinaryReader input)
    {
        Dictionary<GroupId, Marks.Value> groups = [];
        while (input.BaseStream.Position < input.BaseStream.Length)
        {
            var group = new GroupId(input.ReadUInt64());
            var isSuspect = input.ReadUInt64() != 0;
            List<Marks.Mark> seen = [];
            for (var left = input.ReadUInt64(); left > 0; left--)
            {
                seen.Add(new(new(input.ReadUInt64()), new(input.ReadUInt64()), new(input.ReadUInt64())));
            }

            groups[group] = new(isSuspect, [.. seen]);
        }

        return groups;
    }
}
