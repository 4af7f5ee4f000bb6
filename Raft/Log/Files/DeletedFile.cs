using Microsoft.Win32.SafeHandles;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Closes a large file that has no name any more. Its last close would free all its blocks at once, and a file system that discards them
/// stalls every sync meanwhile. So it is truncated in steps, in the background.
/// </summary>
internal static class DeletedFile
{
    /// <summary>The size from which on that is worth a thread.</summary>
    public const long LargeBytes = 4 << 20;

    /// <summary>Freeing blocks is about so many times as fast as writing them.</summary>
    private const int WritesPerStep = 4;

    /// <summary>The size from which on a close can take longer than a heartbeat.</summary>
    private const long SlowBytes = 32 << 20;

    public static void Close(SafeFileHandle file, DiskThrottle? throttle)
    {
        // A reader, such as a backup, must find all bytes. So a file stays whole if the system does not tell.
        var isShared = NativeDisk.IsOpenElsewhere(file);
        if (isShared == false && throttle is { HasRoom: true })
        {
            _ = new DiskWork(() => Truncate(file, throttle));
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

    private static void Truncate(SafeFileHandle file, DiskThrottle throttle)
    {
        // After a failure, the close frees the rest.
        using (file)
        {
            for (var left = RandomAccess.GetLength(file); left > 0; throttle.Pause())
            {
                left -= Math.Min(left, (throttle.StepBytes * (long)WritesPerStep) ?? LargeBytes);
                RandomAccess.SetLength(file, left);
            }
        }
    }
}
