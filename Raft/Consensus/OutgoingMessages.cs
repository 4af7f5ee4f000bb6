using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Messages, with their entries, that wait for the next Ready (the batch of work that a node hands to its caller). A node fills one
/// instance while the caller's Ready exposes another. The two are swapped when a Ready is filled, so nothing is copied.
/// </summary>
internal sealed class OutgoingMessages
{
    private readonly MessageList _messages = new();
    private readonly MessageList _afterAppend = new();
    private SharedEntries _shared;

    public ReadOnlySpan<Message> Messages => _messages.Span;

    public ReadOnlySpan<Message> AfterAppend => _afterAppend.Span;

    /// <summary>The entries of all messages.</summary>
    public EntryBuffer Entries { get; } = new();

    /// <summary>Adds a message that can be sent before anything is durable.</summary>
    public ref Message AddNow() => ref _messages.Add();

    /// <summary>Adds a message that can only be sent once the state that it confirms is durable.</summary>
    public ref Message AddAfterAppend() => ref _afterAppend.Add();

    /// <summary>
    /// Returns the entries that were last read for a follower, if another follower needs the same range of the unchanged log.
    /// </summary>
    public bool TryShare(in SharedEntries wanted, out SharedEntries found)
    {
        found = _shared;
        return found.Version == wanted.Version
            && found.First == wanted.First
            && found.LogLast == wanted.LogLast
            && found.BytesMax == wanted.BytesMax
            && found.Entries.Length > 0;
    }

    /// <summary>
    /// Returns the entries from <paramref name="first"/> to the end of the log, if the last read for a follower returned exactly those.
    /// </summary>
    public bool TryShareAll(LogIndex first, RaftLog log, int count, out ReadOnlyMemory<Entry> found)
    {
        found = _shared.Entries;
        return _shared.Version == log.Version && _shared.First == first && _shared.LogLast == log.LastIndex && found.Length == count;
    }

    /// <summary>Makes entries in <see cref="Entries"/> available to <see cref="TryShare"/>.</summary>
    public void Share(in SharedEntries entries) => _shared = entries;

    /// <summary>Clears everything for reuse in another Ready.</summary>
    public void Clear()
    {
        _messages.Clear();
        _afterAppend.Clear();
        Entries.Clear();
        _shared = default;
    }
}
