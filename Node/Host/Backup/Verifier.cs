using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Backup;

/// <summary>
/// Reads a data folder or a backup completely, like a start or a restore, and reports its content and errors. Changes nothing.
/// </summary>
public sealed class Verifier
{
    private readonly Action<string, long, long>? _progress;
    private readonly List<string> _found = [];
    private readonly List<string> _problems = [];

    private Verifier(Action<string, long, long>? progress) => _progress = progress;

    /// <summary>The content, one line per item.</summary>
    public IReadOnlyList<string> Found => _found;

    /// <summary>The errors and what to do, one line each; empty if there are none.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Checks a backup, or a data folder that no node uses.</summary>
    /// <param name="path">The path of the folder or file.</param>
    /// <param name="progress">Called with the part that is read, the number of bytes read so far, and their total.</param>
    /// <param name="identityFile">The file of the node's key; null for the one in the data folder.</param>
    /// <exception cref="IOException">The path cannot be read at all.</exception>
    public static Verifier Verify(string path, Action<string, long, long>? progress = null, string? identityFile = null)
    {
        var verifier = new Verifier(progress);
        try
        {
            if (Directory.Exists(path))
            {
                var log = Path.Combine(path, "log");
                var owner = verifier.VerifyLog(Directory.Exists(log) ? log : path);
                if (Directory.Exists(log))
                {
                    verifier.VerifyKey(identityFile ?? Path.Combine(path, "identity.pem"), owner);
                }
            }
            else
            {
                using var backup = SnapshotFile.Open(path);
                foreach (var group in backup.Groups.Reverse())
                {
                    verifier.VerifyState(backup.Groups.Count == 1 ? "backup" : $"group {group.Group}", group);
                }

                if (backup.Attachment is { } blobs)
                {
                    blobs.Verify(done => progress?.Invoke("blobs", done, blobs.Reference.Bytes));
                    var count = BlobArchiveFormat.Read(blobs).Count(static record => record.Block is null);
                    verifier.Say($"blobs     {count} pinned, {blobs.Reference.Bytes} bytes");
                }
            }
        }
        catch (Exception failure) when (failure is LogException or StorageException or InvalidDataException)
        {
            var isLost = Directory.Exists(Path.Combine(path, "log")) && ConsensusStore.DamageIn(failure) is not null;
            verifier._problems.Add(isLost ? $"{failure.Message}; {QuorumAdvice.LostLog}" : failure.Message);
        }

        return verifier;
    }

    /// <summary>Loads a state. What does not fit in memory goes to the folder for temporary files.</summary>
    private static ulong DigestOf(IStoredBytes state)
    {
        using var scratch = new ScratchFolder();
        using var machine = new QueueStateMachine(scratch.Payloads);
        machine.Load(state)();
        return machine.Digest;
    }

    private void VerifyKey(string file, NodeId owner)
    {
        using var key = File.Exists(file) ? IdentityFile.Load(file) : null;
        if (key is null || !MemberInfo.IsOf(owner, key.Peer))
        {
            _problems.Add(
                $"{file} is {(key is null ? "missing" : "the key of another node")}; restore it, or name the key with --identity"
            );
        }
    }

    /// <returns>The node to which the log belongs.</returns>
    private NodeId VerifyLog(string folder)
    {
        using var files = new OverlayFileSystem(folder);
        var options = new LogOptions
        {
            Identity = WriteAheadLog.ReadIdentity(files),
            Progress = (done, total) => _progress?.Invoke("log", done, total),
        };
        using var log = WriteAheadLog.Open(files, options);
        var recovery = log.Recovery;
        Say($"log       {recovery.Bytes} bytes in {recovery.Segments} files, {recovery.TornBytes} bytes never acknowledged");
        foreach (var group in log.Groups)
        {
            var count = group.StoredLast - group.FirstIndex.Previous;
            var (term, commit) = (group.HardState.Term, group.HardState.Commit);
            Say($"group {group.Id}   {count} entries to {group.StoredLast}, committed to {commit}, term {term}");
            if (group.LatestSnapshot is { } snapshot)
            {
                using var reader = log.Snapshots.Open(group.Id, snapshot);
                VerifyState("snapshot", reader);
            }

            Judge(log, group, folder);
        }

        return log.Identity.Node;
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
                    + "when the node starts, the other members send them again"
            );
        }
    }

    private void VerifyState(string what, SnapshotReader reader)
    {
        var total = reader.Reference.Bytes;
        reader.Verify(done => _progress?.Invoke(what, done, total));
        _ = MemberDirectory.Cut(new StoredState(reader, NullLogger.Instance), out var state);
        if (state.Length == 0)
        {
            Say($"{what, -9} at {reader.Metadata.Index}: {total} bytes; no state: from a witness, a new group, or one that has moved away");
            return;
        }

        Say($"{what, -9} at {reader.Metadata.Index}: {total} bytes, digest {DigestOf(state):x16}");
    }

    private void Say(FormattableString line) => _found.Add(line.ToString(CultureInfo.InvariantCulture));
}
