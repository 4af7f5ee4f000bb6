using Wetware.Core;

namespace Wetware.Protocol.Members;

/// <summary>The build that a member runs.</summary>
/// <param name="Node">The member.</param>
/// <param name="Release">
/// Its build and its range of cluster levels; null if it does not answer.
/// </param>
public sealed record MemberRelease(NodeId Node, Release? Release);
