using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Admission;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Services.Members;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Storage;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>Creates the data folder of a new cluster's first node from a backup of another cluster. Works offline.</summary>
public static class Restorer
{
    /// <summary>Checks the whole backup, and then creates the folder. If it fails, nothing is left behind.</summary>
    /// <remarks>
    /// The cluster is a new incarnation, at the level of the backup. New queues, revisions and crawls get numbers far above those of the
    /// backup, so its digest is another.
    /// </remarks>
    /// <param name="backup">The file or pipe; "-" for standard input. A pipe is copied to the data folder first.</param>
    /// <param name="options">The options of the node that will use the folder.</param>
    /// <param name="progress">Called with the number of written bytes and their total.</param>
    /// <returns>The log index from which the new cluster continues.</returns>
    /// <exception cref="StorageException">The folder already has a log, or cannot be written.</exception>
    /// <exception cref="LogException">The backup is damaged.</exception>
    /// <exception cref="WetwareException">The blobs exceed <see cref="RuntimeOptions.BlobBytesMax"/>.</exception>
    public static ulong Restore(string backup, WetwareOptions options, Action<long, long>? progress = null) =>
        Run(backup, options, progress).Index;

    /// <summary>Like <see cref="Restore"/>, and returns what the operator must know.</summary>
    internal static RestoreReport Run(string backup, WetwareOptions options, Action<long, long>? progress)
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
            var blobs = new RestoredBlobs(folder.FullPath, options.BlobBytesMax);
            if (all.Attachment is { } archive)
            {
                blobs.Take(archive);
            }

            using var key = IdentityFile.LoadOrCreate(options.IdentityFile ?? folder.IdentityFile, options.KeyType, options.Crypto);
            using var log = ConsensusStore.Open(folder.LogFolder, key.Peer, options.Namespace, NullLogger.Instance);
            var self = new MemberInfo(MemberInfo.NodeOf(key.Peer, log.Identity.Incarnation), key.Peer, [], Votes: true);
            var payloads = PayloadFiles.Beside(log, options.PayloadCacheBytes, NullLogger.Instance) with
            {
                Sharers = () => all.Groups.Count,
            };
            using var groups = new OfflineCluster();
            var damage = new List<string>();
            foreach (var reader in all.Groups)
            {
                var group = OfflineGroup.Load(reader, payloads);
                groups.Add(reader.Group, group);
                group.Machine.Current.Repair.SearchAll();
                damage.AddRange(BackupDamage.WarningsOf(group.Machine.Current));
            }

            damage.AddRange(groups.Missing.Select(static group => $"the backup has no data of group {group}, which will be empty"));
            var missing = blobs.CountMissing(groups.First);
            var recorded = SecurityBook.Read(query => groups.First.Machine.Ask(query));
            // Not a successor: the cluster of the backup may still be running, and then this one is another.
            groups.Continue(log, self, new MemberDirectory(), progress);
            SecurityGuard.MarkRestored(folder, options, recorded);
            folder.SaveAlone(DateTimeOffset.UtcNow);
            return new(all.Groups[^1].Metadata.Index.Value, missing, damage, recorded, options);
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
}
