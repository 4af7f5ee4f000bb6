using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// The snapshot files of a data folder. Must be used on the thread that owns the log. Writers and readers can be used on other threads.
/// </summary>
public sealed class SnapshotStore
{
    private readonly IFileSystem _files;

    private readonly List<Stored> _stored = [];

    internal SnapshotStore(IFileSystem files)
    {
        _files = files;
        Parts = new(files);
        Received = new(files, Parts);
    }

    /// <summary>The immutable data files (parts) that snapshots refer to and share. Safe for concurrent use.</summary>
    internal PartStore Parts { get; }

    internal ReceivedParts Received { get; }

    /// <summary>The groups that had the mark of <see cref="MarkOutdated"/> when the log was opened.</summary>
    internal HashSet<GroupId> Outdated { get; } = [];

    private readonly record struct Stored(
        GroupId Group,
        LogIndex Index,
        Term Term,
        bool IsPartial,
        Snapshot? Snapshot,
        SnapshotWriter? Writer = null
    );

    /// <summary>
    /// Sets <see cref="PartStore.IsSuspect"/> for the next start, so that the restarted node verifies its snapshots, and can replace
    /// damaged ones from other members.
    /// </summary>
    /// <returns>False if the marker file could not be created.</returns>
    internal bool TryMarkSuspect()
    {
        try
        {
            _files.Create(FileNames.Suspect, 0).Dispose();
            return true;
        }
        catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>
    /// Starts to store a snapshot. If an incomplete one with the same group, index, term and configuration exists, a caller that
    /// reads <see cref="SnapshotWriter.Bytes"/> continues it from there. Any other caller starts from the beginning.
    /// </summary>
    /// <exception cref="SnapshotBusyException">Another writer uses the file: two leaders may send the same snapshot.</exception>
    public SnapshotWriter Begin(GroupId group, in SnapshotMetadata metadata)
    {
        var (index, term) = (metadata.Index, metadata.Term);
        var at = _stored.FindIndex(s => s.Group == group && s.Index == index && s.Term == term && s.IsPartial);
        if (at >= 0 && _stored[at].Writer is { IsOpen: true })
        {
            throw new SnapshotBusyException(group, index);
        }

        var isPartial = at >= 0 && _stored[at].Writer is not { IsComplete: true };
        var writer = new SnapshotWriter(_files, Parts, group, metadata, isPartial)
        {
            IsPositionKnown = isPartial && _stored[at].Writer is { IsPositionKnown: true },
        };
        var stored = new Stored(group, index, term, IsPartial: true, null, writer);
        if (at >= 0)
        {
            _stored[at] = stored;
        }
        else
        {
            _stored.Add(stored);
        }

        return writer;
    }

    /// <summary>Finds a complete snapshot with exactly this index and term; null if there is none.</summary>
    public Snapshot? Find(GroupId group, LogIndex index, Term term)
    {
        foreach (var stored in _stored)
        {
            if (stored.Group == group && stored.Index == index && stored.Term == term && !stored.IsPartial)
            {
                return stored.Snapshot;
            }
        }

        return null;
    }

    /// <summary>Opens a complete snapshot for reading.</summary>
    public SnapshotReader Open(GroupId group, Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (!SnapshotReference.TryDecode(snapshot.Data.Span, out var reference))
        {
            throw new ArgumentException("the snapshot does not belong to this store", nameof(snapshot));
        }

        var name = FileNames.Snapshot(group, snapshot.Metadata.Index, snapshot.Metadata.Term);
        var file = OpenFile(name);
        try
        {
            // The file's header takes precedence over the size and checksum in the argument. The same snapshot may have been stored again
            // from another sender, which may have encoded it differently.
            var isNamed = SnapshotHeader.TryRead(file, out var header) && header.IsComplete;
            return new(file, name, isNamed ? header : new(group, snapshot.Metadata, reference.Bytes, reference.Checksum, true), Parts)
            {
                Folder = _files,
            };
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Corrects single flipped bits in the file of a complete snapshot, at most one in each checksummed chunk. Use it only if no other copy
    /// exists. In rare cases, larger damage looks like one flipped bit, so the caller must check the content.
    /// </summary>
    /// <returns>Whether a bit was corrected.</returns>
    internal bool CorrectBits(GroupId group, Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var name = FileNames.Snapshot(group, snapshot.Metadata.Index, snapshot.Metadata.Term);
        using var file = _files.Open(name);
        return SnapshotHeader.TryRead(file, out var header) && new SnapshotChunks(file, name, header, store: null).CorrectBits();
    }

    /// <summary>
    /// Deletes the group's snapshots that are older than the one in use, and incomplete snapshots with the same index as that one.
    /// </summary>
    public void Prune(GroupLog group)
    {
        ArgumentNullException.ThrowIfNull(group);
        if (group.LatestSnapshot is not { } latest)
        {
            return;
        }

        var old = _stored.FindAll(s =>
            s.Group == group.Id && (s.Index < latest.Metadata.Index || (s.IsPartial && s.Index == latest.Metadata.Index))
        );
        _stored.RemoveAll(old.Contains);
        foreach (var stored in old)
        {
            // A writer may have completed a snapshot that never came into use.
            var isUnused = stored.Writer is { IsComplete: true } && stored.Index < latest.Metadata.Index;
            Delete(NameOf(isUnused ? stored with { IsPartial = false } : stored));
        }
    }

    /// <summary>Deletes a complete snapshot that is not in use, for example because its content turned out to be unusable.</summary>
    public void Drop(GroupId group, Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var (index, term, _) = snapshot.Metadata;
        if (_stored.RemoveAll(s => s.Group == group && s.Index == index && s.Term == term && s.Writer is not { IsOpen: true }) > 0)
        {
            Delete(FileNames.Snapshot(group, index, term));
        }
    }

    /// <summary>Deletes the incomplete snapshots that nobody is writing, to free their room.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    internal void DeletePartial()
    {
        foreach (
            var stored in _stored.FindAll(static one => one is { IsPartial: true, Writer: null or { IsOpen: false, IsComplete: false } })
        )
        {
            _stored.Remove(stored);
            Delete(FileNames.PartialSnapshot(stored.Group, stored.Index, stored.Term));
        }
    }

    /// <summary>
    /// Starts to store a snapshot from its beginning. An incomplete one with the same index, for example from an interrupted transfer, may
    /// encode the same state differently.
    /// </summary>
    internal SnapshotWriter BeginAnew(GroupId group, in SnapshotMetadata metadata)
    {
        var writer = Begin(group, metadata);
        if (writer.Bytes == 0)
        {
            return writer;
        }

        writer.Discard();
        return Begin(group, metadata);
    }

    /// <summary>Sets or removes the mark with which a group fetches another member's snapshot at the next start.</summary>
    internal void MarkOutdated(GroupId group, bool isOutdated)
    {
        if (isOutdated)
        {
            _files.Create(FileNames.Outdated(group), 0).Dispose();
        }
        else
        {
            _files.Delete(FileNames.Outdated(group));
        }

        _files.SyncFolder();
    }

    /// <summary>Registers a complete snapshot that its group has begun to use.</summary>
    internal void Completed(GroupId group, Snapshot snapshot)
    {
        var (index, term, _) = snapshot.Metadata;
        if (_stored.Find(s => s.Group == group && s.Index == index && s.Term == term && s.IsPartial).Writer is { IsComplete: true } last)
        {
            // Its file has durably replaced any earlier one of the same name.
            Parts.ReleaseFor(FileNames.Snapshot(group, index, term), except: last.Parts);
        }

        // Another writer may have started to store the same snapshot again. That writer's item in the list stays until it has finished.
        _stored.RemoveAll(s => s.Group == group && s.Index == index && s.Term == term && s.Writer is not { IsOpen: true });
        _stored.Add(new(group, index, term, IsPartial: false, snapshot));
    }

    /// <summary>
    /// Reads the headers of all snapshots. A file without a valid copy of its header is added to <c>garbage</c>, as are the files of unused
    /// parts.
    /// </summary>
    internal void Load(IReadOnlyList<string> names, List<string> garbage)
    {
        var parts = new Dictionary<string, IReadOnlyList<PartReference>?>(StringComparer.Ordinal);
        foreach (var name in names.Where(FileNames.IsReceived))
        {
            var (listed, present) = (Received.Load(name), PartFiles.NumbersIn(names));
            listed.ForEach(part => Parts.Skip(part.Number));
            parts[name] = listed.FindAll(part => present.Contains(part.Number));
            garbage.Remove(name);
        }

        foreach (var name in names)
        {
            if (FileNames.TryOutdated(name, out var outdated))
            {
                Outdated.Add(new(outdated));
            }

            if (!FileNames.TrySnapshot(name, out var group, out var index, out var term, out var isPartial))
            {
                continue;
            }

            if (isPartial)
            {
                _stored.Add(new(group, index, term, isPartial, null));
                continue;
            }

            using var file = _files.Open(name);
            if (
                SnapshotHeader.TryRead(file, out var header)
                && header.IsComplete
                && header.Group == group
                && header.Metadata.Index == index
                && header.Metadata.Term == term
            )
            {
                var reference = new SnapshotReference(header.DataBytes, header.DataChecksum);
                _stored.Add(new(group, index, term, isPartial, new(header.Metadata, reference.Encode())));
                parts[name] = ReadParts(new SnapshotChunks(file, name, header, store: null));
            }
            else
            {
                garbage.Add(name);
                parts[name] = null;
            }
        }

        garbage.AddRange(Parts.Load(names, parts));
    }

    /// <summary>The newest snapshot that agrees with the group's recovered log.</summary>
    internal Snapshot? LatestFor(GroupLog group)
    {
        Snapshot? latest = null;
        foreach (var stored in _stored)
        {
            if (
                stored.Group == group.Id
                && stored.Snapshot is not null
                && stored.Index <= group.StoredLast
                && (latest is null || stored.Index > latest.Metadata.Index)
                && (group.Term(stored.Index, out var term) != LogRead.Ok || term == stored.Term)
            )
            {
                latest = stored.Snapshot;
            }
        }

        return latest;
    }

    private static IReadOnlyList<PartReference>? ReadParts(SnapshotChunks chunks)
    {
        try
        {
            return chunks.ReadTable().Parts;
        }
        catch (LogFormatException)
        {
            // The damage is reported when the snapshot is opened.
            return null;
        }
    }

    private IFile OpenFile(string name)
    {
        try
        {
            return _files.Open(name);
        }
        catch (FileNotFoundException) when (Parts.HasSnapshot(name))
        {
            Parts.Report(name, $"snapshot {name} is missing");
            throw;
        }
    }

    private void Delete(string name)
    {
        _files.Delete(name);
        Parts.ReleaseFor(name);
    }

    private static string NameOf(in Stored stored) =>
        stored.IsPartial
            ? FileNames.PartialSnapshot(stored.Group, stored.Index, stored.Term)
            : FileNames.Snapshot(stored.Group, stored.Index, stored.Term);
}
