using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host.Consensus;
using Wetware.Host.Migration.Format2;
using Wetware.Host.Platform.Storage;
using Wetware.Raft.Log;

namespace Wetware.Host.Migration;

/// <summary>
/// Migrates a data folder of format 2 before a node opens it. The new log is written beside the old one, which is never changed and is
/// kept. After an interruption at any point, the next start begins again or completes the last rename.
/// </summary>
/// <param name="folder">The data folder.</param>
/// <param name="logger">Logs the start and the end of the migration.</param>
/// <param name="stop">Interrupts the migration.</param>
internal sealed class FolderMigration(DataFolder folder, ILogger logger, CancellationToken stop)
{
    // The suffixes of the folder names of the new log while it is written, of the complete new log, and of the old log that is kept.
    private const string Incomplete = ".migrating";
    private const string Complete = ".migrated";
    private const string Kept = ".format-2";

    private readonly string _log = folder.LogFolder;

    /// <summary>Migrates a data folder if it needs that.</summary>
    /// <exception cref="StorageException">The folder is damaged, in use or full. It has lost nothing.</exception>
    public static void Run(string dataFolder, ILogger logger, CancellationToken stop)
    {
        if (!IsNeeded(Path.Combine(dataFolder, "log")))
        {
            return;
        }

        // Open the folder separately from the node. A failed start removes the files that appeared after it opened the folder, and the
        // migrated files must not be among them.
        using var folder = DataFolder.Open(dataFolder);
        try
        {
            foreach (var step in new FolderMigration(folder, logger, stop).Steps())
            {
                step();
            }
        }
        catch (Exception failure) when (failure is LogException or StorageException or IOException or UnauthorizedAccessException)
        {
            var advice = ConsensusStore.DamageIn(failure) is null
                ? "nothing is lost; remove the cause, and start the node again"
                : "keep the folder; if the cluster has other members, start this node with an empty data folder and --join (option Join)";
            var cause = failure is IOException or UnauthorizedAccessException ? StorageFault.Explain(failure) : failure.Message;
            throw new StorageException($"data folder {folder.FullPath} has format 2, and cannot be migrated: {cause}; {advice}", failure);
        }
    }

    /// <summary>The steps that remain. Each one is durable before the next begins.</summary>
    public IEnumerable<Action> Steps()
    {
        if (OldLog.IsIn(_log))
        {
            yield return Convert;
            yield return () => DiskSync.Rename(_log + Incomplete, _log + Complete);
            yield return KeepOld;
        }

        if (!Directory.Exists(_log))
        {
            yield return () => DiskSync.Rename(_log + Complete, _log);
        }
    }

    private static bool IsNeeded(string log)
    {
        try
        {
            return Directory.Exists(log) ? OldLog.IsIn(log) : Directory.Exists(log + Complete);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The node reports the error when it opens the log.
            return false;
        }
    }

    private static void Remove(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private void Convert()
    {
        Log.Migrating(logger, folder.FullPath);

        // Restrict the folder's permissions: other users could read the files of format 2, and the node only corrects the files that it
        // uses.
        _ = folder.Close();
        Remove(_log + Complete);
        Remove(_log + Incomplete);
        try
        {
            if (LogConverter.Convert(_log, _log + Incomplete, logger, stop))
            {
                folder.SaveAlone(DateTimeOffset.UtcNow);
            }
        }
        catch
        {
            // Remove the incomplete log, which may have filled the disk.
            Remove(_log + Incomplete);
            throw;
        }
    }

    private void KeepOld()
    {
        var kept = _log + Kept;
        for (var i = 2; Path.Exists(kept); i++)
        {
            kept = FormattableString.Invariant($"{_log}{Kept}.{i}");
        }

        DiskSync.Rename(_log, kept);
        Log.Migrated(logger, kept);
    }
}
