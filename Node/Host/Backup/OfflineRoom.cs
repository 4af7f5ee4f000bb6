using Wetware.Core;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Backup;

/// <summary>Checks that a tool's new log fits into a data folder, before the tool writes it.</summary>
internal static class OfflineRoom
{
    /// <param name="folder">The folder.</param>
    /// <param name="stateBytes">What the snapshots of the new log write.</param>
    /// <param name="work">What needs the room, for the message.</param>
    /// <exception cref="StorageException">The disk has too little room.</exception>
    public static void Require(DataFolder folder, long stateBytes, string work)
    {
        var needed = stateBytes + Raft.Log.LogLimits.SegmentBytesDefault;
        if (folder.MeasureSpace() is var (free, _) && free < needed)
        {
            throw new StorageException(
                $"data folder {folder.FullPath}: {work} needs {(needed >> 20) + 1} MiB of free space, and the disk has {free >> 20} MiB; "
                    + "nothing was changed"
            );
        }
    }
}
