using Wetware.Core;

namespace Wetware.Testing;

/// <summary>A build of a state machine fails on the data of a backup, or gives other results than the cluster has recorded.</summary>
public sealed class BackupReplayException : Exception
{
    internal BackupReplayException(LogIndex entry, string message, Exception? inner = null)
        : base(message, inner) => Entry = entry;

    /// <summary>The index of the first entry that differs or fails, or the snapshot's index if the snapshot does not load.</summary>
    public LogIndex Entry { get; }
}
