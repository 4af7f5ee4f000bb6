using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Host.Platform.Storage;

/// <summary>
/// Tells a new data folder from one that has lost its log. A folder is new if it has none of the files that a running node writes. A first
/// start can be interrupted after it has written some of them, so an empty marker file, <c>new</c>, exists from the beginning of the first
/// start until the node is a member.
/// </summary>
internal sealed class FolderHistory
{
    private const string FileName = "new";

    /// <summary>
    /// The files that prove that a node has run here. The key, its certificate, the lock and the list of peers are not included, because
    /// they can exist before a first start.
    /// </summary>
    private static readonly string[] s_traces = ["sequence", "alone", "policy", "revocations", "security", "superseded"];

    private readonly string _folder;

    private FolderHistory(string folder)
    {
        _folder = folder;
        // Only folders with files count: an operator may have created empty ones as mount points.
        HasHeldLog =
            !File.Exists(Marker)
            && (
                s_traces.Any(name => File.Exists(Path.Combine(folder, name)))
                || Directory.EnumerateDirectories(folder).Any(static inner => IsOwn(inner) && Directory.EnumerateFiles(inner).Any())
            );
    }

    /// <summary>Whether the folder belonged to a member of a cluster before this start.</summary>
    public bool HasHeldLog { get; }

    /// <summary>What to tell an operator if the log is gone, and no member has found the node.</summary>
    public string LostLogAdvice =>
        $"data folder {_folder} has lost its log, and no member of its cluster was found. Start the other members first, or restore a "
        + "backup into an empty folder. To found a new, empty cluster, delete everything in the folder but the key and its certificate";

    private string Marker => Path.Combine(_folder, FileName);

    /// <summary>Examines a folder, and marks it if it is new. Must be called before the node writes to it.</summary>
    /// <exception cref="StorageException">The folder cannot be used.</exception>
    public static FolderHistory Open(DataFolder folder)
    {
        try
        {
            var history = new FolderHistory(folder.FullPath);
            if (!history.HasHeldLog)
            {
                history.MarkNew();
                if (folder.WasUsed)
                {
                    // If the log folder already existed, a failed start leaves an empty log in it. Keep the marker too, so that the folder
                    // still counts as new.
                    folder.Keep(history.Marker);
                }
            }

            return history;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"data folder {folder.FullPath}: {StorageFault.Explain(failure)}", failure);
        }
    }

    /// <summary>Called before a log without data is removed on purpose. The next start can found a cluster again.</summary>
    public void Reset()
    {
        try
        {
            MarkNew();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Ignore the failure. This node is abandoning its empty cluster in favour of another one, and the next start can join that one
            // without the marker.
        }
    }

    /// <summary>Called when the log contains the state of a cluster.</summary>
    public void MarkMember()
    {
        if (File.Exists(Marker))
        {
            File.Delete(Marker);
            DiskSync.SyncFolder(_folder);
        }
    }

    private void MarkNew()
    {
        if (!File.Exists(Marker))
        {
            AtomicFile.Write(Marker, static _ => { });
        }
    }

    private static bool IsOwn(string inner) =>
        Path.GetFileName(inner) is var name && (name is "log" or "blobs" || name.StartsWith("log.before-", StringComparison.Ordinal));
}
