using Wetware.Client.Net.Managed;
using Wetware.Core.Identity;
using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>TLS implemented by BouncyCastle, without session resumption.</summary>
/// <param name="certificate">The certificate of this side in DER.</param>
/// <param name="key">The certificate's private key, created by <c>CryptoProvider.Managed</c>. This object disposes of it.</param>
internal sealed class ManagedTls(byte[] certificate, P256Key key) : ITlsProvider
{
    public byte[] Certificate => certificate;

    /// <summary>Makes a certificate for a peer, with a new key that exists in memory only.</summary>
    public static ManagedTls Create(PeerKey peer, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        var own = P256Provider.For(CryptoProvider.Managed).Create();
        return new ManagedTls(PeerCertificate.Encode(peer, own, notBefore, notAfter), own);
    }

    public Task<FrameTransport> ConnectAsync(StreamSocket socket, string name, PeerCheck check, CancellationToken cancellationToken) =>
        SecureAsync(socket, isServer: false, check, cancellationToken);

    public async Task<FrameTransport> ConnectAsync(Stream stream, string name, PeerCheck check, CancellationToken cancellationToken)
    {
        var secured = new ManagedTlsStream(stream, isServer: false);
        try
        {
            await AuthenticateAsync(secured, check, cancellationToken).ConfigureAwait(false);
            return Transports.FromStream(secured, name);
        }
        catch
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public Task<FrameTransport> AcceptAsync(StreamSocket socket, PeerCheck check, CancellationToken cancellationToken) =>
        SecureAsync(socket, isServer: true, check, cancellationToken);

    public void Dispose() => key.Dispose();

    private Task<FrameTransport> SecureAsync(StreamSocket socket, bool isServer, PeerCheck check, CancellationToken cancellationToken) =>
        Transports.SecureAsync(
            new TlsSocket(socket, records => new ManagedTlsStream(records, isServer)),
            stream => AuthenticateAsync((ManagedTlsStream)stream, check, cancellationToken),
            cancellationToken
        );

    private async Task AuthenticateAsync(ManagedTlsStream stream, PeerCheck check, CancellationToken cancellationToken)
    {
        // The certificate is validated after the handshake, which proves that the other side has its key.
        var handshake = new Handshake(certificate, key, check.Protocol);
        await stream.AuthenticateAsync(handshake, cancellationToken).ConfigureAwait(false);
        _ = check.IsBelieved(handshake.PeerCertificates.FirstOrDefault([]), hasOthers: handshake.PeerCertificates.Count > 1);
        check.Finish(handshake.SelectedProtocol);
    }
}
