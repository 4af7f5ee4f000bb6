using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// Reserved node ids for the components of this process that store and apply entries. Members cannot have them, and messages from other
/// processes cannot use them.
/// </summary>
internal static class LocalNodes
{
    /// <summary>The component that persists the content of a <see cref="Ready"/>.</summary>
    public static NodeId AppendThread { get; } = new(ulong.MaxValue);

    /// <summary>The component that applies committed entries.</summary>
    public static NodeId ApplyThread { get; } = new(ulong.MaxValue - 1);

    /// <summary>Whether <paramref name="node"/> is a reserved id.</summary>
    public static bool Contains(NodeId node) => node.Value >= ulong.MaxValue - 1;
}
