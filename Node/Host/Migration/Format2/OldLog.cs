using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Migration.Format2;

/// <summary>
/// A log of format 2, opened without changing it. Its segments and snapshot files have the layout of format 3, and only their content
/// differs. So the current code reads them, through an overlay in which the identity file says 3.
/// </summary>
internal sealed class OldLog : IDisposable
{
    // The identity file has two copies of these fields: magic (8 bytes), checksum (4), format (4), and 32 more bytes. The checksum covers
    // everything after it.
    private const string IdentityName = "identity";
    private const int CopyStride = 1 << 16;
    private const int CopyBytes = 48;
    private const int ChecksumAt = 8;
    private const int FormatAt = 12;

    /// <summary>The size in bytes of the header that precedes the command in a log entry.</summary>
    private const int HeaderBytes = 16;
    private const ulong PageBytes = 1 << 20;
    private const ulong FolderMask = (1 << 24) - 1;

    private readonly OverlayFileSystem _files;
    private readonly WriteAheadLog _log;

    /// <exception cref="LogException">The log is damaged or in use.</exception>
    public OldLog(string folder)
    {
        _files = new OverlayFileSystem(folder);
        try
        {
            var copy = ReadIdentity(folder) ?? throw new IOException($"{folder} has no readable identity file");
            BinaryPrimitives.WriteInt32LittleEndian(copy.AsSpan(FormatAt), 3);
            BinaryPrimitives.WriteUInt32LittleEndian(copy.AsSpan(ChecksumAt), Crc32C.Of(copy.AsSpan(FormatAt)));
            _files.Open(IdentityName).WriteAt(copy, 0);
            _files.Open(IdentityName).WriteAt(copy, CopyStride);
            _log = WriteAheadLog.Open(_files, new LogOptions { Identity = WriteAheadLog.ReadIdentity(_files) });
        }
        catch
        {
            _files.Dispose();
            throw;
        }
    }

    public LogIdentity Identity => _log.Identity;

    /// <summary>
    /// The Raft node id of the log's owner: the number of its peer, with the lowest three bytes taken from the data folder's incarnation
    /// (its random id).
    /// </summary>
    public NodeId Self => new((Identity.Node.Value & ~FolderMask) | (Identity.Incarnation & FolderMask));

    /// <summary>The only group of that format.</summary>
    public GroupLog Group => _log.Group(new GroupId(1));

    /// <summary>The queues after <see cref="Replay"/>.</summary>
    public OldState State { get; } = new();

    private OldSessions Sessions { get; } = new();

    /// <summary>Whether a folder contains a log of format 2.</summary>
    public static bool IsIn(string folder) =>
        File.Exists(Path.Combine(folder, IdentityName))
        && ReadIdentity(folder) is { } copy
        && BinaryPrimitives.ReadInt32LittleEndian(copy.AsSpan(FormatAt)) == 2;

    /// <summary>Loads the latest snapshot into <see cref="State"/>.</summary>
    /// <returns>The cluster's members according to the snapshot; empty if this node never was a member.</returns>
    /// <exception cref="StorageException">A snapshot, a vote or the end of the log is lost.</exception>
    /// <exception cref="LogException">The snapshot or an entry is damaged.</exception>
    public List<MemberInfo> Load()
    {
        ConsensusStore.RequireSnapshot(Group, _files.Name);
        ConsensusStore.Mend(_log, Group, _files.Name);
        if (Group.HasUnknown)
        {
            throw new LogFormatException($"entry {Group.Unknown().First().Index} is damaged");
        }

        using var snapshot = Group.LatestSnapshot is { } latest ? _log.Snapshots.Open(Group.Id, latest) : null;
        return snapshot is null ? [] : new OldSnapshot(snapshot).Load(State, Sessions);
    }

    /// <summary>Applies and returns each entry after the snapshot, also those that are not known to be committed.</summary>
    /// <exception cref="LogException">An entry cannot be read.</exception>
    public IEnumerable<Entry> Replay()
    {
        var machine = new OldQueueMachine(State, Sessions);
        var page = new EntryBuffer();
        for (var last = Group.LatestSnapshot!.Metadata.Index; last < Group.LastIndex; page.Clear())
        {
            if (Group.Entries(last.Next, Group.LastIndex.Next, PageBytes, page) != LogRead.Ok || page.Count == 0)
            {
                throw new LogFormatException($"entry {last.Next} cannot be read");
            }

            foreach (var entry in page.Span.ToArray())
            {
                if (entry is { Type: EntryType.Normal, Data.Length: >= HeaderBytes })
                {
                    machine.Apply(entry.Data[HeaderBytes..]);
                }

                last = entry.Index;
                yield return entry;
            }
        }
    }

    public void Dispose()
    {
        _log.Dispose();
        _files.Dispose();
    }

    /// <summary>The first undamaged copy in the identity file; null if there is none.</summary>
    private static byte[]? ReadIdentity(string folder)
    {
        using var file = DiskFileSystem.OpenToRead(Path.Combine(folder, IdentityName));
        var copy = new byte[CopyBytes];
        foreach (var at in (int[])[0, CopyStride])
        {
            if (
                file.ReadAt(copy, at) == CopyBytes
                && BinaryPrimitives.ReadUInt32LittleEndian(copy.AsSpan(ChecksumAt)) == Crc32C.Of(copy.AsSpan(FormatAt))
            )
            {
                return copy;
            }
        }

        return null;
    }
}
