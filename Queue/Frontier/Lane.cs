using Wetware.Queue.Messages;

namespace Wetware.Queue.Frontier;

/// <summary>
/// A lane of a queue. Only <see cref="LaneSet"/> changes it. Invariant: <see cref="Leased"/> is at most <see cref="Open"/>.
/// </summary>
internal sealed class Lane(int number, MessageStore messages)
{
    /// <summary>Counts the lanes of its queue from 1.</summary>
    public readonly int Number = number;

    /// <summary>Its ready messages.</summary>
    public readonly ReadyList Line = new(messages, prefersReturned: true);
    public LaneRecord Record;
    public uint Open;
    public uint Leased;

    /// <summary>Its messages in the backlog, which come after the ready ones.</summary>
    public uint Packed;

    /// <summary>Its part of the digest.</summary>
    public ulong Hash;

    /// <summary>The set in which it waits for a lease; null if it has no message or no room for a lease.</summary>
    public SortedSet<Lane>? Place;

    /// <summary>Whether it has a message for this round.</summary>
    public bool HasMessage => Packed > Record.Counts[LaneRecord.Held] || Line.First != 0;
}
