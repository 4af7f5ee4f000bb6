using System.Net;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>A boot (peer discovery) packet that was seen on the network.</summary>
/// <param name="Packet">The packet; null if its signature or its content is invalid.</param>
/// <param name="Fault">Why the packet is invalid, if <c>Packet</c> is null.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="From">The address of the sender.</param>
internal sealed record BootSighting(BootPacket? Packet, BootFault Fault, int Bytes, IPEndPoint From);
