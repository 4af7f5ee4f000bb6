using Wetware.Core.Multiformats;

namespace Wetware.Membership.Gossip;

/// <summary>A frame (gossip packet) to send, and its destination.</summary>
/// <param name="To">The record of the member to send to; null if only <paramref name="Address"/> is known.</param>
/// <param name="Address">The address of an unknown node; null for a member, whose record contains its addresses.</param>
/// <param name="Frame">The frame.</param>
internal readonly record struct Outgoing(SignedRecord? To, Multiaddr? Address, Frame Frame);
