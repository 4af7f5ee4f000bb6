using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>
/// An implementation of TLS 1.3 with one certificate of this side. A handshake succeeds only if its <see cref="PeerCheck"/> does, and fails
/// with an <see cref="System.Security.Authentication.AuthenticationException"/> or an <see cref="IOException"/>. Safe for concurrent use.
/// </summary>
internal interface ITlsProvider : IDisposable
{
    /// <summary>The certificate of this side in DER.</summary>
    byte[] Certificate { get; }

    /// <summary>Secures a dialed socket, and takes ownership of it.</summary>
    Task<FrameTransport> ConnectAsync(StreamSocket socket, string name, PeerCheck check, CancellationToken cancellationToken);

    /// <summary>Secures a stream as the client, and takes ownership of it.</summary>
    Task<FrameTransport> ConnectAsync(Stream stream, string name, PeerCheck check, CancellationToken cancellationToken);

    /// <summary>Secures an accepted socket, and takes ownership of it.</summary>
    Task<FrameTransport> AcceptAsync(StreamSocket socket, PeerCheck check, CancellationToken cancellationToken);
}
