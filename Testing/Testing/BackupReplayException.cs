using Wetware.Core;

namespace Wetware.Testing;

/// <summary>A build does not continue the machine of a backup as the cluster did.</summary>
public sealed class BackupReplayException : Exception
{
    internal BackupReplayException(LogIndex entry, string message, Exception? inner = null)
        : base(message, inner) => Entry = entry;

    /// <summary>The first entry that differs or fails, or that of the snapshot which does not load.</summary>
    public LogIndex Entry { get; }
}
