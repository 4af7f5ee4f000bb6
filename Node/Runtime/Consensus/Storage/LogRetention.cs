using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// How much of the log remains before a snapshot, so that a follower that is slightly behind does not need the whole state.
/// </summary>
/// <param name="Entries">The maximum number of entries to keep.</param>
/// <param name="Bytes">The maximum number of bytes to keep.</param>
/// <param name="Needed">
/// The next entry that a member needs while it receives a snapshot; zero if there is none. Entries from there on remain, unless they become
/// many times larger than the state. If they were removed, the member could not continue from the snapshot that it is receiving, and would
/// need another.
/// </param>
internal readonly record struct LogRetention(ulong Entries, long Bytes, LogIndex Needed = default)
{
    /// <summary>The maximum number of bytes that remain because of <see cref="Needed"/>.</summary>
    public long NeededBytes { get; init; }

    public LogRetention AtMost(long bytes) => this with { Bytes = Math.Min(Bytes, bytes), NeededBytes = Math.Min(NeededBytes, bytes) };

    /// <summary>The first entry of a group's log that remains.</summary>
    public LogIndex From(LogIndex snapshot, GroupLog log)
    {
        var from = log.FirstWithin(From(snapshot), snapshot, Bytes);
        from = Needed == LogIndex.Zero || Needed >= from ? from : log.FirstWithin(Needed, snapshot, NeededBytes);

        // The last entry stays, however large it is.
        return from > log.LastIndex ? log.LastIndex : from;
    }

    /// <summary>The first entry that remains, considering only the number of entries.</summary>
    public LogIndex From(LogIndex snapshot) => new(Math.Max(1, snapshot.Value > Entries ? snapshot.Value - Entries : 1));
}
