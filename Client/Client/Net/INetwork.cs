using System.Net;

namespace Wetware.Client.Net;

/// <summary>Stands between a node or a client and the network, so that a test cluster can cut its links. Safe for concurrent use.</summary>
internal interface INetwork
{
    /// <summary>Opens a connection.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">No process listens at the address.</exception>
    Task<Stream> ConnectAsync(EndPoint endPoint, CancellationToken cancellationToken);

    /// <summary>Whether a datagram to the address is sent. Otherwise, it is lost.</summary>
    bool Reaches(EndPoint endPoint);
}
