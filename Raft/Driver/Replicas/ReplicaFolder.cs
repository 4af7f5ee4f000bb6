using System.Text;
using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>The log of a member, opened and checked. It knows how far the log has grown since the last snapshot.</summary>
internal sealed class ReplicaFolder : IDisposable
{
    /// <summary>The cluster in the identity of every folder of the driver: "WW-RAFT" and the version of its entries.</summary>
    private const ulong Mark = 0x5757_2D52_4146_5401;

    private const string Remedy =
        $"{LostFolderException.Advice}. It gets its data as soon as a majority of the others is up. If there is no such majority, "
        + "found a new group with RaftMember.RecoverAsync, from another member's folder or from an export";

    /// <summary>The file that says why the member's group has stopped in favour of another one.</summary>
    private const string Superseded = "superseded";

    /// <summary>The least time between two marks of the log's end. Each takes three syncs.</summary>
    private const int MarkTicks = 2 * DriverLimits.ElectionTicks;

    private readonly IFileSystem _files;
    private readonly IReplicaHost _host;
    private readonly int _batchOverheadBytes;
    private bool _hasSyncedSinceTick;
    private bool _hasUnmarkedPromises;
    private int _ticksSinceMark;
    private int _ticksSinceStamp;

    private ReplicaFolder(WriteAheadLog disk, IFileSystem files, ReplicaSettings settings, IReplicaHost host)
    {
        Disk = disk;
        Log = disk.Group(new(1));
        Stamp = FolderStamp.Open(files, [Log.Id]);
        _files = files;
        _host = host;
        GrownBytes = Log.Bytes;
        _batchOverheadBytes = 2 * settings.SectorBytes;
    }

    public WriteAheadLog Disk { get; }

    public GroupLog Log { get; }

    public FolderStamp Stamp { get; }

    /// <summary>The id of the member, which is random for each new folder. Its high bits keep it apart from the reserved ids.</summary>
    public NodeId Id => new((Disk.Identity.Incarnation >> 2) | (1UL << 62));

    /// <summary>About how much disk space the log has taken since the last snapshot.</summary>
    public long GrownBytes { get; set; }

    /// <exception cref="StorageException">The folder is of another member, or has lost more than its peers can send to it.</exception>
    public static ReplicaFolder Open(IFileSystem files, ReplicaSettings settings, ulong incarnation, IReplicaHost host) =>
        Open(files, settings, new LogIdentity(Mark, new(MemberAddress.Hash([settings.Address])), incarnation), host);

    /// <summary>Opens the existing folder of a member with any address.</summary>
    /// <exception cref="LogException">It is not the folder of a member.</exception>
    public static ReplicaFolder OpenAny(IFileSystem files, ReplicaSettings settings, IReplicaHost host) =>
        WriteAheadLog.ReadIdentity(files) is { Cluster: Mark } identity
            ? Open(files, settings, identity, host)
            : throw new LogFormatException("it is not the folder of a RaftMember");

    private static ReplicaFolder Open(IFileSystem files, ReplicaSettings settings, LogIdentity identity, IReplicaHost host)
    {
        var options = new LogOptions
        {
            Identity = identity,
            SegmentBytes = settings.SegmentBytes,
            SectorBytes = settings.SectorBytes,
            CacheBytes = settings.CacheBytes,
            StartsSmall = true,
        };
        WriteAheadLog? disk = null;
        try
        {
            disk = WriteAheadLog.Open(files, options);
            if (GroupStart.CorrectBits(disk) is > 0 and var corrected)
            {
                host.Warn(new StorageException($"{files.Name}: a flipped bit was corrected in {corrected} entries; check the disk"));
                disk.Dispose();
                disk = null;
                disk = WriteAheadLog.Open(files, options);
            }

            // From this format on, the log notices if its newest file is missing.
            disk.RaiseFormat(SegmentHeader.SealFormatMin);
            var folder = new ReplicaFolder(disk, files, settings, host);
            folder.Check(files.Name, host);
            folder.SaveStamp();
            disk = null;
            return folder;
        }
        catch (WrongStorageException failure)
        {
            throw new StorageException(
                $"{files.Name} is not the folder of the member {settings.Address}; start it with the Address with which it was created, or with an empty folder and no Members",
                failure
            );
        }
        catch (LogFormatException failure) when (failure is not LogVersionException)
        {
            throw LostFolderException.Refuse($"{files.Name} is damaged: {failure.Message}; {Remedy}", failure);
        }
        finally
        {
            disk?.Dispose();
        }
    }

    /// <summary>Makes everything that was added to the log durable.</summary>
    public void Commit()
    {
        if (Disk.PendingBytes > 0)
        {
            GrownBytes += Disk.PendingBytes + _batchOverheadBytes;
        }

        Disk.Commit();
    }

    /// <summary>Like <see cref="Commit"/>, for entries or a vote on which other members will rely.</summary>
    public void CommitPromises()
    {
        Commit();
        _hasSyncedSinceTick = true;
        _hasUnmarkedPromises = true;
    }

    public void Tick()
    {
        _ticksSinceMark = Math.Min(_ticksSinceMark + 1, MarkTicks);
        if (_ticksSinceMark == MarkTicks)
        {
            MarkEnd();
        }

        if (++_ticksSinceStamp == MarkTicks)
        {
            SaveStamp();
        }

        if (!_hasSyncedSinceTick)
        {
            // A new commit index needs no sync for safety. But after a restart, it lets this member apply its entries without a leader.
            Commit();
        }

        _hasSyncedSinceTick = false;
    }

    /// <summary>Records in another file how far the log is synced.</summary>
    /// <remarks>
    /// Members 1 and 2 acknowledge entry 20, and the disk of 2 later zeroes the end of its log. The log alone would look as if a crash had
    /// torn that write before it was acknowledged. Member 2 would start, and could elect member 3, which lacks the entry.
    /// </remarks>
    public void MarkEnd()
    {
        if (!_hasUnmarkedPromises)
        {
            return;
        }

        Disk.Room.SaveState();
        _hasUnmarkedPromises = false;
        _ticksSinceMark = 0;

        // Damage to the very last write makes all of that write count as lost. So one follows that nobody needs.
        Log.SetHardState(Log.HardState);
    }

    /// <summary>Records that the member must not serve from this folder again, and returns the exception that stops it.</summary>
    public StorageException Supersede(string reason)
    {
        using (var file = _files.Create(Superseded, 0))
        {
            file.WriteAt(Encoding.UTF8.GetBytes(reason), 0);
            file.Sync();
        }

        _files.SyncFolder();
        return RefuseSuperseded(reason);
    }

    /// <exception cref="StorageException"><see cref="Supersede"/> was called in an earlier run.</exception>
    public void RequireCurrent()
    {
        if (_files.List().Contains(Superseded))
        {
            using var file = _files.Open(Superseded);
            var reason = new byte[Math.Min(file.Length, 4096)];
            throw RefuseSuperseded(Encoding.UTF8.GetString(reason, 0, file.ReadAt(reason, 0)));
        }
    }

    public void SaveStamp()
    {
        _ticksSinceStamp = 0;
        if (Stamp.Save() is { } failure)
        {
            _host.Warn(
                new StorageException(
                    $"the stamp could not be renewed, so a start would take the folder for a copy: {failure.Message}",
                    failure
                )
            );
        }
    }

    public void Dispose() => Disk.Dispose();

    private StorageException RefuseSuperseded(string reason) =>
        LostFolderException.Refuse(
            $"{reason}. The folder keeps its data. To join that group, {LostFolderException.Advice}; then add it there, if its address is new. "
                + "To continue with this group instead, stop that one or remove the shared address from it, and delete the file "
                + $"'{Superseded}' in {_files.Name} and in the folders of the other members"
        );

    private void Check(string name, IReplicaHost host)
    {
        if (Log.LacksSnapshot)
        {
            throw new LogFormatException($"the snapshot of the entries up to {Log.FirstIndex.Previous} is missing");
        }

        if (GroupStart.LostPromise(Log) is { } lost)
        {
            throw new LogFormatException(lost);
        }

        if (Log.LatestSnapshot is { } snapshot && !IsIntact(snapshot))
        {
            if (!Disk.Snapshots.CorrectBits(Log.Id, snapshot) || !IsIntact(snapshot))
            {
                throw new LogFormatException($"the snapshot at {snapshot.Metadata.Index} does not match its checksums");
            }

            host.Warn(new StorageException($"{name}: a flipped bit was corrected in the snapshot; check the disk"));
        }

        GroupStart.Mend(Log);
        if (!Log.HasUnknown)
        {
            return;
        }

        if (GroupStart.IsOnlyVoter(Log, Id))
        {
            throw new LogFormatException($"entry {Log.LastIndex.Next} cannot be read, and the group has no other voter");
        }

        host.Warn(
            new StorageException($"{name}: entry {Log.LastIndex.Next} is damaged, and will be fetched from the leader; check the disk")
        );
    }

    private bool IsIntact(Snapshot snapshot)
    {
        try
        {
            using var reader = Disk.Snapshots.Open(Log.Id, snapshot);
            reader.Verify();
            return true;
        }
        catch (LogFormatException)
        {
            return false;
        }
    }
}
