using System.Net;

namespace Wetware.Host.Membership.Boot;

/// <summary>A received datagram.</summary>
/// <param name="Bytes">Owned by the receiver.</param>
/// <param name="From">The address of the sender, which may be forged.</param>
/// <param name="Socket">The socket to answer through.</param>
internal sealed record BootDatagram(byte[] Bytes, IPEndPoint From, BootSocket Socket);
