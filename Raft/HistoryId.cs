using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// Makes the id that a cluster or a group gets when it is founded, and decides from two ids which history must stop when both claim one
/// address. Both sides come to matching results without talking about it.
/// </summary>
/// <remarks>
/// From its highest bit, an id has 42 bits of Unix milliseconds, 13 bits of a hash of its origin, 7 random bits, a bit
/// that says whether it continues another history, and a zero. The origin is the first history in a chain of recoveries. Without a
/// predecessor, the hash is random too. An odd id is wholly random, and its
/// history counts as older than all others.
/// </remarks>
internal static class HistoryId
{
    private const int TimeShift = 22;
    private const ulong OriginBits = 0x1FFFUL << 9;
    private const ulong RandomBits = 0x7FUL << 2;
    private const ulong ContinuesBit = 2;

    /// <summary>The id of a history that begins with an empty state.</summary>
    public static ulong New(DateTimeOffset now, ulong random) =>
        ((ulong)Math.Max(1, now.ToUnixTimeMilliseconds()) << TimeShift) | (random & (OriginBits | RandomBits));

    /// <summary>The id of a history that an operator has begun with the state of another one.</summary>
    public static ulong After(ulong predecessor, DateTimeOffset now, ulong random)
    {
        // It is later than an earlier recovery, whatever the clock says.
        var time = Math.Max(New(now, 0), Continues(predecessor) ? ((predecessor >> TimeShift) + 1) << TimeShift : 0);
        return time | OriginOf(predecessor) | (random & RandomBits) | ContinuesBit;
    }

    /// <summary>
    /// Whether a history must stop if it runs at the address of a voter of another one: it is the younger, and began with an empty state.
    /// It has then most likely been founded by that voter, after the loss of its disk.
    /// </summary>
    public static bool Yields(ulong own, ulong other) => IsDated(own) && !Continues(own) && (!IsDated(other) || own > other);

    /// <summary>
    /// Whether a history replaces another one: both have one origin, and it is the later recovery. Say B is recovered from A, then C from
    /// B, and then D from an old export of A. D replaces all three, and C replaces A and B.
    /// </summary>
    public static bool Replaces(ulong own, ulong other) =>
        Continues(own) && OriginOf(own) == OriginOf(other) && (!Continues(other) || own > other);

    private static bool Continues(ulong id) => IsDated(id) && (id & ContinuesBit) != 0;

    private static bool IsDated(ulong id) => (id & 1) == 0;

    private static ulong OriginOf(ulong id) => (Continues(id) ? id : new Prng(id).Next()) & OriginBits;
}
