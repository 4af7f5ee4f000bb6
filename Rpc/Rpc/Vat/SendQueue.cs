using Wetware.Core;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Vat;

/// <summary>The queue of outgoing messages, and the memory that it takes.</summary>
internal sealed class SendQueue
{
    private List<FramedMessage> _filling = [with(64)];
    private int _count;
    private bool _isDue;
    private long _bytes;

    /// <summary>The memory in bytes of the messages that wait, including the batch that is being written.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether no message waits besides the batch that is being written.</summary>
    public bool IsEmpty => Volatile.Read(ref _count) == 0;

    /// <summary>
    /// Whether a message waits that must be sent now. It can be read without the connection's lock. A stale value loses no message, because
    /// the thread that adds a message tries to send afterwards.
    /// </summary>
    public bool IsDue => Volatile.Read(ref _isDue);

    /// <summary>Appends a message.</summary>
    /// <param name="message">The message. The queue takes over one reference.</param>
    /// <param name="canWait">Whether the message may be delayed until an urgent message is sent.</param>
    public void Add(FramedMessage message, bool canWait = false)
    {
        _filling.Add(message);
        Volatile.Write(ref _count, _filling.Count);
        Interlocked.Add(ref _bytes, message.HeapBytes);
        if (!canWait || _filling.Count >= Limits.AnswersWaitingMax)
        {
            Volatile.Write(ref _isDue, true);
        }
    }

    /// <summary>Marks all queued messages as due, including those that were allowed to wait.</summary>
    public void Hurry() => Volatile.Write(ref _isDue, _filling.Count > 0);

    /// <summary>Swaps the list of waiting messages for an empty one.</summary>
    public List<FramedMessage> Take(List<FramedMessage> empty)
    {
        Invariant.Check(empty.Count == 0);
        var taken = _filling;
        _filling = empty;
        Volatile.Write(ref _count, empty.Count);
        Volatile.Write(ref _isDue, false);
        return taken;
    }

    /// <summary>Subtracts the memory of messages that have been written. Needs no lock.</summary>
    public void Written(long bytes)
    {
        var left = Interlocked.Add(ref _bytes, -bytes);
        Invariant.Check(left >= 0);
    }
}
