using Wetware.Core;

namespace Wetware.Raft.Tracking;

/// <summary>
/// The unanswered appends to one follower, with a limit on their number and payload bytes. It limits how much a leader sends ahead to a
/// slow member. The appends are recorded in a ring buffer that grows only as needed.
/// </summary>
/// <param name="countMax">The maximum number of messages in flight.</param>
/// <param name="bytesMax">The limit on payload bytes in flight. Once it is reached, no further message is sent.</param>
internal sealed class Inflights(int countMax, ulong bytesMax)
{
    private (LogIndex Last, ulong Bytes)[] _ring = [];
    private int _head;
    private ulong _bytes;

    /// <summary>The number of messages in flight.</summary>
    public int Count { get; private set; }

    /// <summary>Whether no further message may be sent.</summary>
    public bool IsFull => Count >= countMax || _bytes >= bytesMax;

    /// <summary>Adds a message. Its last index must not be lower than those before.</summary>
    public void Add(LogIndex last, ulong bytes)
    {
        Invariant.Check(!IsFull);
        if (Count == _ring.Length)
        {
            Grow();
        }

        _ring[(_head + Count) & (_ring.Length - 1)] = (last, bytes);
        Count++;
        _bytes += bytes;
    }

    /// <summary>Removes all messages whose last index is at most <paramref name="index"/>.</summary>
    public void FreeUpTo(LogIndex index)
    {
        while (Count > 0 && _ring[_head].Last <= index)
        {
            _bytes -= _ring[_head].Bytes;
            _head = (_head + 1) & (_ring.Length - 1);
            Count--;
        }
    }

    /// <summary>Forgets all messages.</summary>
    public void Reset() => (_head, Count, _bytes) = (0, 0, 0);

    private void Grow()
    {
        var grown = new (LogIndex, ulong)[Math.Max(16, _ring.Length * 2)];
        for (var i = 0; i < Count; i++)
        {
            grown[i] = _ring[(_head + i) & (_ring.Length - 1)];
        }

        (_ring, _head) = (grown, 0);
    }
}
