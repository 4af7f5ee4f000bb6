using Wetware.Core.Multiformats;
using Wetware.Membership.Routing;

namespace Wetware.Membership.Gossip;

/// <summary>The bytes of a frame (gossip packet) to send, and its destination. Delivery need not be reliable or fast.</summary>
/// <param name="To">The member's profile, which contains its identity and addresses; null for an unknown node.</param>
/// <param name="Address">The address of an unknown node; null for a member.</param>
/// <param name="Bytes">The bytes. Valid until the next frame is taken.</param>
/// <param name="IsLong">Whether the frame is too long for a datagram.</param>
public readonly record struct OutgoingFrame(Profile? To, Multiaddr? Address, ReadOnlyMemory<byte> Bytes, bool IsLong);
