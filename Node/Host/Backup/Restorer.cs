using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Backup;
using Wetware.Host.Control.Members;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Queue;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>Creates the data folder of a new cluster's first node from a backup of another cluster. Works offline.</summary>
public static class Restorer
{
    private const string CopyName = "backup.restoring";

    /// <summary>Checks the whole backup, and then creates the folder. If it fails, nothing is left behind.</summary>
    /// <remarks>
    /// The restored cluster is a new incarnation (it has a new identity), at the cluster level (data format) of the backup. New queues,
    /// revisions and crawls get numbers far above those of the backup, so the digest of its state differs from the backup's.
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

    /// <summary>
    /// Checks the whole backup, and says what <see cref="Restore"/> would lose. It writes only to the system's temporary folder.
    /// </summary>
    /// <param name="backup">The file or pipe; "-" for standard input.</param>
    /// <param name="options">The options of the node that would use the folder.</param>
    /// <exception cref="StorageException">The folder already has a log.</exception>
    /// <exception cref="LogException">The backup is damaged.</exception>
    public static Assessment Assess(string backup, WetwareOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        using var source = Open(backup);
        RequireNoLog(Path.GetFullPath(options.DataFolder));
        var temporary = source.CanSeek ? null : Directory.CreateTempSubdirectory("ww-restore-");
        try
        {
            using var all = SnapshotFile.Open(temporary is null ? backup : Spool(source, temporary.FullName));
            all.Verify();
            HashSet<Cid> held = all.Attachment is { } archive
                ? [.. from one in BlobArchiveFormat.Read(archive) where one.Block is null select one.Cid]
                : [];
            using var scratch = new ScratchFolder();
            using var groups = new OfflineCluster();
            return Load(all.Groups, groups, scratch.Payloads with { Sharers = () => all.Groups.Count }, held.Contains, options).Assessment;
        }
        finally
        {
            temporary?.Delete(recursive: true);
        }
    }

    /// <summary>Like <see cref="Restore"/>, and returns what the operator must know.</summary>
    internal static RestoreReport Run(string backup, WetwareOptions options, Action<long, long>? progress)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var mode = new AccessMode(options);
        using var source = Open(backup);
        using var folder = DataFolder.Open(options.DataFolder);
        RequireNoLog(folder.FullPath);
        try
        {
            // The node's first start reports a folder that stays open.
            _ = folder.Close();
            using var all = SnapshotFile.Open(source.CanSeek ? backup : Spool(source, folder.FullPath));
            all.Verify();
            OfflineRoom.Require(folder, all.Groups.Sum(static group => group.Reference.Bytes), "the restore");
            var blobs = new RestoredBlobs(folder.FullPath, options.BlobBytesMax);
            if (all.Attachment is { } archive)
            {
                blobs.Take(archive);
            }

            using var key = IdentityFile.LoadOrCreate(
                options.IdentityFile ?? folder.IdentityFile,
                options.KeyType,
                options.Crypto,
                isOfNode: true
            );
            using var log = ConsensusStore.Open(folder.LogFolder, key.Peer, options.Namespace, NullLogger.Instance);
            var self = new MemberInfo(MemberInfo.NodeOf(key.Peer, log.Identity.Incarnation), key.Peer, [], Votes: true);
            var payloads = PayloadFiles.Beside(log, options.PayloadCacheBytes, NullLogger.Instance) with
            {
                Sharers = () => all.Groups.Count,
            };
            using var groups = new OfflineCluster();
            var report = Load(all.Groups, groups, payloads, blobs.Holds, options);
            // Start with an empty directory of members: the new cluster does not replace the backup's cluster, which may still be running.
            groups.Continue(log, self, new MemberDirectory(), progress);
            SecurityGuard.MarkRestored(folder, options, mode, report.Recorded);
            folder.SaveAlone(DateTimeOffset.UtcNow);
            return report;
        }
        catch
        {
            folder.ForgetNew();
            throw;
        }
        finally
        {
            File.Delete(Path.Combine(folder.FullPath, CopyName));
        }
    }

    private static Stream Open(string backup) => backup == "-" ? Console.OpenStandardInput() : File.OpenRead(backup);

    private static void RequireNoLog(string dataFolder)
    {
        var log = Path.Combine(dataFolder, "log");
        if (Directory.Exists(log) && Directory.EnumerateFileSystemEntries(log).Any())
        {
            throw new StorageException($"data folder {dataFolder} already has a log; restore into an empty folder");
        }
    }

    /// <summary>Copies a pipe to a file in a folder, and returns its path.</summary>
    private static string Spool(Stream pipe, string folder)
    {
        var copy = Path.Combine(folder, CopyName);
        using var file = PrivateFile.Hold(copy);
        file.SetLength(0);
        pipe.CopyTo(file);
        return copy;
    }

    private static RestoreReport Load(
        IReadOnlyList<SnapshotReader> readers,
        OfflineCluster groups,
        PayloadOptions payloads,
        Func<Cid, bool> isHeld,
        WetwareOptions options
    )
    {
        var damage = new List<string>();
        foreach (var reader in readers)
        {
            var group = OfflineGroup.Load(reader, payloads);
            groups.Add(reader.Group, group);
            group.Queues.Current.Repair.SearchAll();
            damage.AddRange(BackupDamage.WarningsOf(group.Queues.Current));
        }

        damage.AddRange(groups.Missing.Select(static group => $"the backup has no data of group {group}, which will be empty"));
        var recorded = SecurityBook.Read(query => groups.First.Queues.Ask(query));
        var date = OfflineEffects.Describe(groups.All.Values.Max(OfflineEffects.DateOf));
        return new(readers[^1].Metadata.Index.Value, RestoredBlobs.CountMissing(groups.First, isHeld), damage, recorded, options)
        {
            HasRules = SecurityBook.HasRules(query => groups.First.Queues.Ask(query)),
            Authorities = SecurityBook.ReadAuthorities(query => groups.First.Queues.Ask(query), options.Namespace, recorded.Authority),
            Gaps =
            [
                new(
                    EffectKind.DataLost,
                    ConditionSeverity.Info,
                    "backup",
                    $"all that was written after the backup's last entry ({date}) is lost"
                ),
                .. OfflineEffects.OfPrograms(groups.First, []),
            ],
        };
    }
}
