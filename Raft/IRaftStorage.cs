using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// Read access to one Raft group's stored log. The consensus core never writes: the host (the code that drives the node) persists the
/// content of each <see cref="Ready"/>. Everything that the host has reported as persisted must be visible here. Called only on the thread
/// that drives the node. It must not wait for anything except local memory or disk.
/// </summary>
public interface IRaftStorage
{
    /// <summary>The hard state that was persisted last. Read once, when the node starts.</summary>
    HardState HardState { get; }

    /// <summary>
    /// The group's configuration as of the last entry that counts as applied when the node starts, such as that of the latest snapshot.
    /// Read once, when the node starts.
    /// </summary>
    ConfState ConfState { get; }

    /// <summary>The first index whose entry can be read: the one after the snapshot's, or 1 if there is no snapshot.</summary>
    LogIndex FirstIndex { get; }

    /// <summary>The last index whose entry can be read: <see cref="FirstIndex"/> - 1 if there are none.</summary>
    LogIndex LastIndex { get; }

    /// <summary>Returns the term of the entry at <paramref name="index"/>, which may also be <see cref="FirstIndex"/> - 1.</summary>
    LogRead Term(LogIndex index, out Term term);

    /// <summary>
    /// Appends the entries [<paramref name="from"/>, <paramref name="until"/>) to <paramref name="destination"/>, or a prefix of them. It
    /// stops before the entry that would raise the sum of <see cref="Entry.EncodedBytes"/> above <paramref name="bytesMax"/>, but always
    /// returns at least one. Payloads must not change as long as they are referenced.
    /// </summary>
    LogRead Entries(LogIndex from, LogIndex until, ulong bytesMax, EntryBuffer destination);

    /// <summary>
    /// Returns the index of the first entry of [<paramref name="from"/>, <paramref name="until"/>) that may change the configuration or
    /// cannot be read; <paramref name="until"/> if there is none. It does not read payloads, because the core calls this before each
    /// candidacy for all entries that have not been applied.
    /// </summary>
    LogIndex FindConfChange(LogIndex from, LogIndex until);

    /// <summary>
    /// Returns the latest snapshot for followers; <see cref="LogRead.Unavailable"/> if there is none, or if it is being created.
    /// </summary>
    LogRead Snapshot(out Snapshot? snapshot);
}
