using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// Interns the stack traces of failures. An outage fails 100,000 messages at the same line, and their records share one text. Invariant: an
/// entry is in the table exactly while a record uses it.
/// </summary>
internal sealed class StackTraces
{
    /// <summary>Bytes of memory that an entry takes without its text.</summary>
    private const int EntryBytes = 96;

    private readonly Dictionary<ulong, Entry> _entries = [];

    /// <summary>About how many bytes of memory the entries take. Replicated, because it decides whether another may be added.</summary>
    public long Bytes { get; private set; }

    /// <summary>The entries by their hashes.</summary>
    public IReadOnlyDictionary<ulong, Entry> All => _entries;

    /// <summary>Returns the entry for a text; null for an empty text, a collision of hashes, or a new text beyond <c>bytesMax</c>.</summary>
    public Entry? Intern(ReadOnlySpan<byte> sent, long bytesMax)
    {
        var text = DeadLetterRecord.Shorten(sent, QueueLimits.StackBytesMax);
        var hash = StateHash.Of(text);
        if (_entries.TryGetValue(hash, out var known))
        {
            return text.SequenceEqual(known.Text) ? known : null;
        }

        return text.IsEmpty || Bytes >= bytesMax ? null : new(text.ToArray(), hash);
    }

    public void Retain(Entry? entry)
    {
        if (entry is not null && entry.Uses++ == 0)
        {
            _entries.Add(entry.Hash, entry);
            Bytes += EntryBytes + entry.Text.Length;
        }
    }

    public void Release(Entry? entry)
    {
        if (entry is not null && --entry.Uses == 0)
        {
            Invariant.Check(_entries.Remove(entry.Hash));
            Bytes -= EntryBytes + entry.Text.Length;
        }
    }

    /// <summary>A stack trace in UTF-8. Any thread can read its text.</summary>
    public sealed class Entry(byte[] text, ulong hash)
    {
        public byte[] Text => text;

        public ulong Hash => hash;

        public int Uses { get; set; }
    }
}
