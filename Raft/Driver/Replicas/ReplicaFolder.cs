using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>The log of a member, opened and checked. It knows how far the log has grown since the last snapshot.</summary>
internal sealed class ReplicaFolder : IDisposable
{
    /// <summary>The cluster in the identity of every folder of the driver: "WW-RAFT" and the version of its entries.</summary>
    private const ulong Mark = 0x5757_2D52_4146_5401;

    private const string Remedy =
        "move the folder away and start again, and the member gets its data as soon as a majority of the others is up; "
        + "an old copy of the folder is only a last resort, because it can lose commands";

    /// <summary>The least time between two marks of the log's end. Each takes three syncs.</summary>
    private const int MarkTicks = 2 * DriverLimits.ElectionTicks;

    private readonly int _batchOverheadBytes;
    private bool _hasSyncedSinceTick;
    private bool _hasUnmarkedPromises;
    private int _ticksSinceMark;

    private ReplicaFolder(WriteAheadLog disk, ReplicaSettings settings)
    {
        Disk = disk;
        Log = disk.Group(new(1));
        GrownBytes = Log.Bytes;
        _batchOverheadBytes = 2 * settings.SectorBytes;
    }

    public WriteAheadLog Disk { get; }

    public GroupLog Log { get; }

    /// <summary>The id of the member, which is random for each new folder. Its high bits keep it apart from the reserved ids.</summary>
    public NodeId Id => new((Disk.Identity.Incarnation >> 2) | (1UL << 62));

    /// <summary>About how much disk space the log has taken since the last snapshot.</summary>
    public long GrownBytes { get; set; }

    /// <exception cref="StorageException">The folder is of another member, or has lost more than its peers can send to it.</exception>
    public static ReplicaFolder Open(IFileSystem files, ReplicaSettings settings, ulong incarnation, IReplicaHost host)
    {
        var options = new LogOptions
        {
            Identity = new(Mark, new(MemberAddress.Hash([settings.Address])), incarnation),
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
            var folder = new ReplicaFolder(disk, settings);
            folder.Check(files.Name, host);
            disk = null;
            return folder;
        }
        catch (WrongStorageException failure)
        {
            throw new StorageException(
                $"{files.Name} is not the folder of the member {settings.Address}; start it with the Address with which it was created, or use an empty folder",
                failure
            );
        }
        catch (LogFormatException failure) when (failure is not LogVersionException)
        {
            throw new StorageException($"{files.Name} is damaged: {failure.Message}; {Remedy}", failure);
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

    public void Dispose() => Disk.Dispose();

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
