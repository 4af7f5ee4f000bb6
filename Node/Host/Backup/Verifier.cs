using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Control.Backup;
using Wetware.Host.Control.State;
using Wetware.Host.Migration.Format2;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Backup;

/// <summary>
/// Reads a data folder or a backup completely, like a start or a restore, and reports its content and errors. Changes nothing.
/// </summary>
public sealed class Verifier
{
    /// <summary>The most damaged messages and values of a state that are reported individually.</summary>
    private const int NamedMax = 100;

    private readonly Action<string, long, long>? _progress;
    private readonly List<string> _found = [];
    private readonly List<string> _problems = [];

    // What the state of group 1 names. A backup must have all of it, while a data folder has only its node's share.
    private readonly HashSet<Cid> _pins = [];
    private readonly SortedSet<GroupId> _groups = [];
    private int _format;
    private bool _hasRevocations;

    private Verifier(Action<string, long, long>? progress) => _progress = progress;

    /// <summary>The content, one line per item.</summary>
    public IReadOnlyList<string> Found => _found;

    /// <summary>The errors and what to do, one line each; empty if there are none.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Checks a backup, or a data folder that no node uses.</summary>
    /// <param name="path">The path of the folder or file.</param>
    /// <param name="progress">
    /// Called with the name of the part that is being read, such as "log", the number of bytes read so far, and their total.
    /// </param>
    /// <param name="identityFile">The file of the node's key; null for the one in the data folder.</param>
    /// <exception cref="IOException">The path cannot be read at all.</exception>
    public static Verifier Verify(string path, Action<string, long, long>? progress = null, string? identityFile = null)
    {
        var verifier = new Verifier(progress);
        try
        {
            if (Directory.Exists(path))
            {
                verifier.VerifyFolder(path, identityFile);
            }
            else
            {
                verifier.VerifyBackup(path);
            }
        }
        catch (Exception failure) when (failure is LogException or StorageException or InvalidDataException)
        {
            var isLost = Directory.Exists(Path.Combine(path, "log")) && ConsensusStore.DamageIn(failure) is not null;
            verifier._problems.Add(isLost ? $"{failure.Message}; {QuorumAdvice.LostLog}" : failure.Message);
        }

        return verifier;
    }

    private void VerifyBackup(string path)
    {
        using var backup = SnapshotFile.Open(path);
        foreach (var group in backup.Groups.Reverse())
        {
            VerifyState(backup.Groups.Count == 1 ? "backup" : $"group {group.Group}", group);
            _groups.Remove(group.Group);
        }

        if (backup.Attachment is { } blobs)
        {
            blobs.Verify(done => _progress?.Invoke("blobs", done, blobs.Reference.Bytes));
            var roots = BlobArchiveFormat
                .Read(blobs)
                .Where(static record => record.Block is null)
                .Select(static record => record.Cid)
                .ToList();
            Say($"blobs     {roots.Count} pinned, {blobs.Reference.Bytes} bytes");
            _pins.ExceptWith(roots);
        }

        _problems.AddRange(_groups.Select(static group => $"the backup lacks group {group}"));
        _problems.AddRange(_pins.Take(NamedMax).Select(static root => $"the backup lacks the pinned blob {root}"));
        if (_pins.Count > NamedMax)
        {
            _problems.Add($"the backup lacks {_pins.Count - NamedMax} more pinned blobs");
        }
    }

    private void VerifyFolder(string path, string? identityFile)
    {
        var log = Path.Combine(path, "log");
        if (!Directory.Exists(log))
        {
            VerifyLog(path);
            return;
        }

        var files = new FolderFiles(_found, _problems, _progress);
        string? ns = null;
        try
        {
            var identity = VerifyLog(log);
            ns = FolderFiles.FindNamespace(path, identity.Cluster);
            files.VerifyKey(identityFile ?? Path.Combine(path, FolderFiles.KeyName), identity.Node, ns);
        }
        finally
        {
            files.VerifyBlobs(Path.Combine(path, Client.ServiceNames.Blobs));
            files.VerifySmall(path, ns);
            files.VerifyPresence(path, identityFile ?? Path.Combine(path, FolderFiles.KeyName), _format, _hasRevocations);
        }
    }

    /// <returns>The identity of the log, which names its node and its cluster.</returns>
    private LogIdentity VerifyLog(string folder)
    {
        if (OldLog.IsIn(folder))
        {
            using var old = new OldLog(folder);
            _ = old.Load();
            var entries = old.Group.LatestSnapshot is null ? 0 : old.Replay().LongCount();
            Say($"log       format 2, {entries} entries after its snapshot; 'ww start' migrates it");
            return old.Identity;
        }

        using var files = new OverlayFileSystem(folder);
        var options = new LogOptions
        {
            Identity = WriteAheadLog.ReadIdentity(files),
            Progress = (done, total) => _progress?.Invoke("log", done, total),
        };
        using var log = WriteAheadLog.Open(files, options);
        var recovery = log.Recovery;
        _format = log.Format;
        Say($"log       {recovery.Bytes} bytes in {recovery.Segments} files, {recovery.TornBytes} bytes never acknowledged");
        VerifyIdentity(files);
        if (recovery.DamagedSlots > 0)
        {
            _problems.Add($"one of two copies in the file state of {files.Name} is damaged; a start writes it again");
        }

        log.Snapshots.Parts.BeginScrub();
        foreach (var group in log.Groups)
        {
            var count = group.StoredLast - group.FirstIndex.Previous;
            var term = group.HardState.Term;
            var commit = group.HardState.Commit;
            Say($"group {group.Id}   {count} entries to {group.StoredLast}, committed to {commit}, term {term}");
            VerifySnapshot(log, group);
            Judge(log, group, folder);
        }

        VerifyParts(log.Snapshots.Parts);
        return log.Identity;
    }

    private void VerifyIdentity(OverlayFileSystem files)
    {
        using var file = files.Open("identity");
        var bytes = new byte[file.Length];
        if (!bytes.AsSpan(0, file.ReadAt(bytes, 0) / 2).SequenceEqual(bytes.AsSpan(bytes.Length / 2)))
        {
            _problems.Add($"one of the two copies in the file identity of {files.Name} is damaged; the node uses the other one");
        }
    }

    private void VerifySnapshot(WriteAheadLog log, GroupLog group)
    {
        try
        {
            if (group.LatestSnapshot is { } snapshot)
            {
                using var reader = log.Snapshots.Open(group.Id, snapshot);
                using var headers = log.Snapshots.Open(group.Id, snapshot);
                VerifyState("snapshot", reader);
                _ = headers.VerifyOwn(0);
            }
        }
        catch (Exception failure) when (failure is LogFormatException or InvalidDataException)
        {
            // The other groups are still checked.
            Complain(failure.Message);
        }
    }

    /// <summary>
    /// Verifies the snapshot part files that have not been read yet, either because damage stopped the reading of their snapshot, or
    /// because that snapshot is not in use.
    /// </summary>
    private void VerifyParts(PartStore parts)
    {
        foreach (var part in parts.OpenUnverified())
        {
            using (part)
            {
                if (AwaitedRead.TryRead(part, 0, new byte[part.Length]) is { } failure)
                {
                    Complain(failure.Message);
                }
            }
        }

        foreach (var file in parts.DamagedFiles)
        {
            Complain(file.Reason);
        }
    }

    private void Judge(WriteAheadLog log, GroupLog group, string folder)
    {
        var unknown = group.Unknown().ToArray();
        ConsensusStore.RequireSnapshot(group, folder);
        ConsensusStore.Mend(log, group, folder);
        if (group.HasUnknown)
        {
            _problems.Add(
                $"{unknown.Length} entries from {unknown[0].Index} to {unknown[^1].Index} are damaged; "
                    + "when the node starts, the other members send them again; without any, see docs/operate/disks.md"
            );
        }
    }

    private void VerifyState(string what, SnapshotReader reader)
    {
        var total = reader.Reference.Bytes;
        var isSound = true;
        try
        {
            reader.Verify(done => _progress?.Invoke(what, done, total));
        }
        catch (LogFormatException damage)
        {
            isSound = false;
            Complain(damage.Message);
        }

        var index = reader.Metadata.Index;
        try
        {
            _ = MemberDirectory.Cut(new StoredState(reader, NullLogger.Instance), out var state);
            if (state.Length == 0)
            {
                Say($"{what, -9} at {index}: {total} bytes; no state: from a new group, or one that has moved away");
                return;
            }

            var digest = VerifyPayloads(state);
            Say($"{what, -9} at {index}: {total} bytes, digest {digest:x16}");
        }
        catch (Exception failure) when (!isSound && failure is IOException or InvalidDataException)
        {
            // The damage is already reported. It keeps the state from loading, so the affected messages cannot be named.
        }
    }

    /// <summary>Loads a state with the help of temporary files, names its damaged payloads, and returns its digest.</summary>
    private ulong VerifyPayloads(IStoredBytes state)
    {
        using var scratch = new ScratchFolder();
        try
        {
            using var machine = new GroupState(scratch.Payloads);
            machine.Load(state)();
            _hasRevocations |= machine.Queues.Current.Stats(machine.Queues.Current.Find(RevocationBook.Queue))?.Accepted > 0;
            _pins.UnionWith(RestoredBlobs.PinsOf(machine.Queues));
            _groups.UnionWith(
                OfflineCluster
                    .PlacesOf(machine.Queues)
                    .Where(static place => place.IsFounded || place.Epoch > 0)
                    .Select(static place => place.Id)
            );
            var repair = machine.Queues.Current.Repair;
            repair.SearchAll();
            _problems.AddRange(
                repair.List(0, NamedMax).Select(static damaged => $"{damaged.Name} is damaged; a node fetches it if another member has it")
            );
            if (repair.Count > NamedMax)
            {
                _problems.Add($"at least {repair.Count - NamedMax} more messages and values are damaged");
            }

            if (machine.Application is { State: not null } hosted)
            {
                Say($"machine   '{hosted.Name}'; its checksums are verified, and only the application can load it");
            }

            return machine.Digest;
        }
        catch (OutOfMemoryException failure) when (scratch.Trouble is { } trouble)
        {
            throw new StorageException($"the state was not checked, because memory is short: {trouble}", failure);
        }
        finally
        {
            if (scratch.Trouble is { } trouble && !_found.Contains($"note      {trouble}"))
            {
                Say($"note      {trouble}");
            }
        }
    }

    private void Complain(string problem)
    {
        if (!_problems.Contains(problem))
        {
            _problems.Add(problem);
        }
    }

    private void Say(FormattableString line) => _found.Add(line.ToString(CultureInfo.InvariantCulture));
}
