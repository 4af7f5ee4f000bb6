using System.Net;

namespace Wetware.Host.Membership.Boot;

/// <summary>A received boot (peer discovery) datagram.</summary>
/// <param name="Bytes">The content. The array is not reused, so the receiver can keep it.</param>
/// <param name="From">The address of the sender, which could be forged.</param>
/// <param name="Socket">The socket to answer through.</param>
internal sealed record BootDatagram(byte[] Bytes, IPEndPoint From, BootSocket Socket);
