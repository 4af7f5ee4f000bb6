namespace Wetware.Queue.Frontier;

/// <summary>How far the steps of a <see cref="LaneSet"/> have come. Replicated state, which is all zeros unless work is overdue.</summary>
/// <param name="WokenAt">The end of the rest of the last lane that was woken, while later ones are overdue.</param>
/// <param name="Woken">The number of that lane.</param>
/// <param name="Releasing">The number of the next lane whose held messages enter the new round.</param>
internal readonly record struct LaneProgress(ulong WokenAt, int Woken, int Releasing)
{
    /// <summary>A part of the digest.</summary>
    public ulong Hash => this == default ? 0 : StateHash.Mix(WokenAt, ((ulong)(uint)Woken << 32) | (uint)Releasing);
}
