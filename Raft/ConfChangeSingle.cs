using Wetware.Core;

namespace Wetware.Raft;

/// <summary>One member's part of a configuration change.</summary>
/// <param name="Type">The kind of change.</param>
/// <param name="NodeId">The member. <see cref="NodeId.None"/> means that this part changes nothing.</param>
public readonly record struct ConfChangeSingle(ConfChangeType Type, NodeId NodeId);
