using Microsoft.Win32.SafeHandles;
using Wetware.Core.Files;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Closes a large file that has been deleted. Its last close would free all its blocks at once, and a file system that sends TRIM for them
/// stalls every sync meanwhile. So the file is truncated in steps, in the background.
/// </summary>
internal static class DeletedFile
{
    /// <summary>The minimum size of a file that is freed in the background.</summary>
    public const long LargeBytes = 4 << 20;

    /// <summary>
    /// One truncation step frees this many times the bytes that background work may write between two pauses, because freeing is about that
    /// much faster than writing.
    /// </summary>
    private const int WritesPerStep = 4;

    /// <summary>
    /// The minimum size of a file whose close can take longer than a Raft heartbeat interval. Such a file is closed on a thread of its own.
    /// </summary>
    private const long SlowBytes = 32 << 20;

    public static void Close(SafeFileHandle file, string path, DiskThrottle? throttle)
    {
        // Another reader, such as a backup, must still find all bytes. So the file is only truncated if it is known to be open nowhere
        // else.
        var isShared = NativeDisk.IsOpenElsewhere(file);
        if (isShared == false && throttle is { HasRoom: true })
        {
            _ = new DiskWork(() => Truncate(file, path, throttle));
        }
        else if (isShared != true && RandomAccess.GetLength(file) >= SlowBytes)
        {
            _ = new DiskWork(file.Dispose);
        }
        else
        {
            file.Dispose();
        }
    }

    private static void Truncate(SafeFileHandle file, string path, DiskThrottle throttle)
    {
        // If a truncation fails, or the disk gets short of room, closing the file frees its remaining blocks.
        using (file)
        using (throttle.Freeing.EnterScope())
        {
            // Otherwise a power failure could keep the truncation and lose the deletion. The next start would find a segment that is cut.
            DiskSync.SyncParent(path);
            for (var left = RandomAccess.GetLength(file); left > 0 && throttle.HasRoom; throttle.Pause())
            {
                left -= Math.Min(left, (throttle.StepBytes * (long)WritesPerStep) ?? LargeBytes);
                RandomAccess.SetLength(file, left);
            }
        }
    }
}
