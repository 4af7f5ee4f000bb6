using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// The messages that wait to be sent to one member. At most one batch is in flight. New messages wait for the next one, up to a limit of
/// messages and bytes. Invariant: messages are sent in the order in which they were added.
/// </summary>
internal sealed class PeerQueue(NodeId to)
{
    // The approximate overhead on the wire, in bytes, of a message and of an entry, excluding payloads.
    private const int MessageBytes = 128;
    private const int EntryBytes = 32;

    private readonly Queue<(RaftEvent Message, long Bytes)> _waiting = new();

    public MessageBatch Batch { get; } = new(to);

    /// <summary>Whether the batch is in flight, so that no other can be sent.</summary>
    public bool IsUnderWay { get; set; }

    /// <summary>Whether <c>PeerQueues</c> has this queue in its list of queues to flush.</summary>
    public bool IsListed { get; set; }

    /// <summary>The approximate size of the waiting messages on the wire, in bytes.</summary>
    public long Bytes { get; private set; }

    public int Count => _waiting.Count;

    /// <summary>Adds a message in an envelope. Returns false if too much is already waiting.</summary>
    public bool TryAdd(GroupId group, in Message message, EntryMemory? memory = null)
    {
        var bytes = SizeOf(message);
        if (_waiting.Count >= Limits.PeerMessagesMax || Bytes + bytes > Limits.PeerBytesMax)
        {
            return false;
        }

        Bytes += bytes;
        _waiting.Enqueue((RaftEvent.Of(group, message, memory), bytes));
        return true;
    }

    /// <summary>Fills the batch up to the size of one request, or with a single larger message. Returns false if nothing waits.</summary>
    public bool TryFill()
    {
        Invariant.Check(!IsUnderWay && Batch.Count == 0);
        var taken = 0L;
        while (
            _waiting.TryPeek(out var next)
            && Batch.Count < Limits.RequestMessagesMax
            && (Batch.Count == 0 || taken + next.Bytes <= Limits.RequestBytesMax)
        )
        {
            _waiting.Dequeue();
            taken += next.Bytes;
            Batch.Add(next.Message);
        }

        Bytes -= taken;
        Invariant.Check(Bytes >= 0);
        return Batch.Count > 0;
    }

    private static long SizeOf(in Message message)
    {
        long bytes = MessageBytes;
        foreach (ref readonly var entry in message.Entries.Span)
        {
            bytes += EntryBytes + entry.Data.Length;
        }

        return bytes;
    }
}
