using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Admission;
using Wetware.Host.Consensus;
using Wetware.Host.Services.Queues;
using Wetware.Host.Storage;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>Creates the data folder of a new cluster's first node from a backup of another cluster. Works offline.</summary>
public static class Restorer
{
    /// <summary>Checks the whole backup, and then creates the folder. If it fails, nothing is left behind.</summary>
    /// <param name="backup">The file or pipe; "-" for standard input. A pipe is copied to the data folder first.</param>
    /// <param name="options">The options of the node that will use the folder.</param>
    /// <param name="progress">Called with the number of written bytes and their total.</param>
    /// <returns>The log index from which the new cluster continues.</returns>
    /// <exception cref="StorageException">The folder already has a log, or cannot be written.</exception>
    /// <exception cref="LogException">The backup is damaged.</exception>
    public static ulong Restore(string backup, WetwareOptions options, Action<long, long>? progress = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        using var source = backup == "-" ? Console.OpenStandardInput() : File.OpenRead(backup);
        using var folder = DataFolder.Open(options.DataFolder);
        if (Directory.Exists(folder.LogFolder) && Directory.EnumerateFileSystemEntries(folder.LogFolder).Any())
        {
            throw new StorageException($"data folder {folder.FullPath} already has a log; restore into an empty folder");
        }

        var copy = Path.Combine(folder.FullPath, "backup.restoring");
        try
        {
            if (!source.CanSeek)
            {
                using var file = PrivateFile.Hold(copy);
                file.SetLength(0);
                source.CopyTo(file);
            }

            using var all = SnapshotFile.Open(source.CanSeek ? backup : copy);
            all.Verify();
            var reader = all.Groups[^1];
            using var key = IdentityFile.LoadOrCreate(options.IdentityFile ?? folder.IdentityFile);
            using var log = ConsensusStore.Open(folder.LogFolder, key.Peer, options.Namespace, NullLogger.Instance);
            var self = new MemberInfo(MemberInfo.NodeOf(key.Peer, log.Identity.Incarnation), key.Peer, [], Votes: true);
            if (all.Groups.Count == 1)
            {
                ConsensusStore.Restore(log, log.Group(ConsensusStack.QueueGroup), self, reader, progress);
            }
            else
            {
                RestoreGroups(all, log, self, options.PayloadCacheBytes, progress);
            }

            SecurityGuard.MarkRestored(folder, options);
            folder.SaveAlone(DateTimeOffset.UtcNow);
            return reader.Metadata.Index.Value;
        }
        catch
        {
            folder.ForgetNew();
            throw;
        }
        finally
        {
            File.Delete(copy);
        }
    }

    private static void RestoreGroups(SnapshotFile all, WriteAheadLog log, MemberInfo self, long cacheBytes, Action<long, long>? progress)
    {
        var payloads = PayloadFiles.Beside(log, cacheBytes, NullLogger.Instance) with { Sharers = () => all.Groups.Count };
        using var groups = new OfflineCluster();
        foreach (var reader in all.Groups)
        {
            groups.Add(reader.Group, OfflineGroup.Load(reader, payloads));
        }

        // Not a successor: the cluster of the backup may still be running, and then this one is another.
        groups.Continue(log, self, new MemberDirectory(), progress);
    }
}
