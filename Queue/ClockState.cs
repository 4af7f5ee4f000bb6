namespace Wetware.Queue;

/// <summary>
/// The relation between the replicated clock, which never goes back, and the date on the members' system clocks. It also tracks a gap: a
/// long time without commands, as when the whole cluster was stopped. The gap does not count towards the expiry of keys and messages until
/// a grace period has ended. All zeros below cluster level 5. Times are in milliseconds.
/// </summary>
/// <param name="Offset">How far the clock is ahead of the members' clocks. Invariant: at most the clock.</param>
/// <param name="Gap">The length of the gap; 0 if there is none, or its grace period is over.</param>
/// <param name="GapEnd">The time of the first command after the gap. Messages from before the gap have earlier times.</param>
/// <param name="GapRevision">The revision of the last change of any key before the gap.</param>
/// <param name="GraceEnd">When the grace period ends, and the gap starts to count towards expiry.</param>
internal readonly record struct ClockState(ulong Offset, ulong Gap = 0, ulong GapEnd = 0, ulong GapRevision = 0, ulong GraceEnd = 0)
{
    /// <summary>
    /// The shortest time without commands that counts as a gap. A running Raft group with deadlines has a command much more often.
    /// </summary>
    public const ulong GapMin = 6 * 60 * 60 * 1000;

    /// <summary>Changes of the offset below this many milliseconds are ignored, because network delays and clock skew cause them.</summary>
    public const long Tolerance = 2_000;

    public ulong Hash => this == default ? 0 : StateHash.Mix(StateHash.Mix(Offset, Gap) ^ GapRevision, StateHash.Mix(GapEnd, GraceEnd));

    /// <summary>Converts a time of the replicated clock to a date. Zero means "none", and stays zero.</summary>
    public ulong DateOf(ulong time) => time > Offset ? time - Offset : Math.Min(time, 1);

    /// <summary>
    /// Whether a key with this revision and expiry would have expired at this time, had the gap not postponed its expiry.
    /// </summary>
    public bool IsOverdue(ulong revision, ulong expires, ulong time) =>
        Gap > 0 && revision <= GapRevision && expires > 0 && expires <= time + Gap;

    /// <summary>
    /// By how many seconds the gap has postponed the expiry of a key with the given revision; 0 for keys changed after the gap.
    /// </summary>
    public uint PostponedSeconds(ulong revision) => revision <= GapRevision ? (uint)Math.Min((Gap + 999) / 1_000, uint.MaxValue) : 0;

    /// <summary>The new offset, given that the system clocks show <c>date</c> when the replicated clock shows <c>time</c>.</summary>
    public ulong OffsetFor(ulong time, ulong date)
    {
        var ahead = (long)(time - Math.Min(time, date));
        return Math.Abs(ahead - (long)Offset) < Tolerance ? Offset
            : ahead < Tolerance ? 0
            : (ulong)ahead;
    }
}
