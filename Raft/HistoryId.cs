using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// Makes the id that a cluster or a group gets when it is founded, and decides from two ids which history must stop when both claim one
/// address. Both sides come to matching results without talking about it.
/// </summary>
/// <remarks>
/// From its highest bit, an id has 42 bits of Unix milliseconds, 13 bits of a hash of the history that it continues, 7 random bits, a bit
/// that says whether it continues one, and a zero. Without a predecessor, the hash is random too. An odd id is wholly random, and its
/// history counts as older than all others.
/// </remarks>
internal static class HistoryId
{
    private const int TimeShift = 22;
    private const ulong PredecessorBits = 0x1FFFUL << 9;
    private const ulong RandomBits = 0x7FUL << 2;
    private const ulong ContinuesBit = 2;

    /// <summary>The id of a history that begins with an empty state.</summary>
    public static ulong New(DateTimeOffset now, ulong random) =>
        ((ulong)Math.Max(1, now.ToUnixTimeMilliseconds()) << TimeShift) | (random & (PredecessorBits | RandomBits));

    /// <summary>The id of a history that an operator has begun with the state of another one.</summary>
    public static ulong After(ulong predecessor, DateTimeOffset now, ulong random) =>
        New(now, (random & RandomBits) | Hash(predecessor)) | ContinuesBit;

    /// <summary>
    /// Whether a history must stop if it runs at the address of a voter of another one: it is the younger, and began with an empty state.
    /// It has then most likely been founded by that voter, after the loss of its disk.
    /// </summary>
    public static bool Yields(ulong own, ulong other) => IsDated(own) && (own & ContinuesBit) == 0 && (!IsDated(other) || own > other);

    /// <summary>Whether a history was made by <see cref="After"/> from another one, and so replaces it.</summary>
    public static bool Replaces(ulong successor, ulong predecessor) =>
        IsDated(successor)
        && (successor & ContinuesBit) != 0
        && (successor & PredecessorBits) == Hash(predecessor)
        && successor != predecessor;

    private static bool IsDated(ulong id) => (id & 1) == 0;

    private static ulong Hash(ulong id) => new Prng(id).Next() & PredecessorBits;
}
