using System.Net;
using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Client.Net;

/// <summary>Secures a new connection before it is used. Safe for concurrent use.</summary>
internal interface IConnectionSecurity : IDisposable
{
    /// <summary>Connects to a peer, and secures the connection.</summary>
    /// <param name="endPoint">The address of the peer.</param>
    /// <param name="expected">The peer that must answer; <see cref="PeerId.None"/> for any.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="HandshakeException">The handshake failed, or the other side did not prove its identity.</exception>
    /// <exception cref="SocketException">No process listens at the address.</exception>
    Task<PeerConnection> ConnectAsync(EndPoint endPoint, PeerId expected, CancellationToken cancellationToken);

    /// <summary>Secures an existing stream to a peer, like a dialed connection.</summary>
    /// <param name="stream">The stream. The connection owns it. It is disposed if this method fails.</param>
    /// <param name="name">The name of the other side, for people.</param>
    /// <param name="expected">The peer that must answer; <see cref="PeerId.None"/> for any.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="HandshakeException">The handshake failed, or the other side did not prove its identity.</exception>
    Task<PeerConnection> ConnectAsync(Stream stream, string name, PeerId expected, CancellationToken cancellationToken);

    /// <summary>Secures an accepted connection. Takes ownership of the socket.</summary>
    /// <exception cref="HandshakeException">The handshake failed, or the other side did not prove its identity.</exception>
    Task<PeerConnection> AcceptAsync(Socket socket, CancellationToken cancellationToken);
}
