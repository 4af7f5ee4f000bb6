namespace Wetware.Raft.Log;

/// <summary>A group's share of a <see cref="SpacePlan"/>.</summary>
/// <param name="CopyBytes">How much more its compaction may copy before its next snapshot.</param>
/// <param name="GarbageBytesMax">Above this much garbage, it compacts even chunks that are mostly live.</param>
/// <param name="RetainedBytes">How much log it may keep before its snapshot, for members that are behind.</param>
/// <param name="WantsSnapshot">Whether the disk needs the room that its snapshot would free.</param>
internal readonly record struct SpaceGrant(long CopyBytes, long GarbageBytesMax, long RetainedBytes, bool WantsSnapshot)
{
    public static SpaceGrant Unlimited => new(long.MaxValue, long.MaxValue, long.MaxValue, WantsSnapshot: false);
}
