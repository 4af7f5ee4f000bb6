using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>
/// The operating system's TLS. A resumed session contains the certificates of its first handshake, which are checked again.
/// </summary>
/// <param name="own">The certificate of this side with its private key. This object disposes of it.</param>
internal sealed class SystemTls(X509Certificate2 own) : ITlsProvider
{
    private readonly SslStreamCertificateContext _context = SslStreamCertificateContext.Create(
        own,
        additionalCertificates: null,
        offline: true
    );

    /// <summary>
    /// Whether <see cref="SslStream"/> supports TLS 1.3 as client and server. On Windows, that needs Server 2022 or later.
    /// </summary>
    public static bool IsSupported =>
        !OperatingSystem.IsMacOS() && (!OperatingSystem.IsWindows() || OperatingSystem.IsWindowsVersionAtLeast(10, 0, 20348));

    public byte[] Certificate { get; } = own.RawData;

    public Task<FrameTransport> ConnectAsync(StreamSocket socket, string name, PeerCheck check, CancellationToken cancellationToken) =>
        Transports.SecureAsync(
            socket,
            tls => tls.AuthenticateAsClientAsync(ClientOptions(name, check), cancellationToken),
            stream => Finish(stream, check),
            cancellationToken
        );

    public async Task<FrameTransport> ConnectAsync(Stream stream, string name, PeerCheck check, CancellationToken cancellationToken)
    {
        var secured = new SslStream(stream);
        try
        {
            await secured.AuthenticateAsClientAsync(ClientOptions(name, check), cancellationToken).ConfigureAwait(false);
            Finish(secured, check);
            return Transports.FromStream(secured, name);
        }
        catch
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public Task<FrameTransport> AcceptAsync(StreamSocket socket, PeerCheck check, CancellationToken cancellationToken)
    {
        var options = new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [new SslApplicationProtocol(check.Protocol)],
            ServerCertificateContext = _context,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) => IsBelieved(certificate, chain, check),
            CertificateChainPolicy = NoChain(),
        };
        return Transports.SecureAsync(
            socket,
            tls => tls.AuthenticateAsServerAsync(options, cancellationToken),
            stream => Finish(stream, check),
            cancellationToken
        );
    }

    public void Dispose() => own.Dispose();

    /// <summary>The platform does not build a certificate chain, because no authority is involved.</summary>
    private static X509ChainPolicy NoChain() =>
        new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };

    /// <summary>Ignores the platform's validation: a certificate is valid if the peer's own key has signed it.</summary>
    private static bool IsBelieved(X509Certificate? certificate, X509Chain? chain, PeerCheck check)
    {
        var der = certificate?.GetRawCertData() ?? [];
        return check.IsBelieved(der, chain?.ChainPolicy.ExtraStore.Any(extra => !extra.RawDataMemory.Span.SequenceEqual(der)) ?? false);
    }

    private static void Finish(SslStream stream, PeerCheck check)
    {
        // The platform may skip the validation callback for a resumed TLS session, so the certificate is checked here.
        if (check is { Peer.IsNone: true, Refusal: null })
        {
            _ = IsBelieved(stream.RemoteCertificate, chain: null, check);
        }

        check.Finish(stream.NegotiatedApplicationProtocol.Protocol.Span);
    }

    private SslClientAuthenticationOptions ClientOptions(string address, PeerCheck check) =>
        new()
        {
            TargetHost = SessionName(address),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [new SslApplicationProtocol(check.Protocol)],
            ClientCertificateContext = _context,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) => IsBelieved(certificate, chain, check) || check.IsStranger,
            CertificateChainPolicy = NoChain(),
        };

    /// <summary>
    /// The server name (SNI), which the platform uses as the key of its TLS session cache. It is sent in the clear, so it is a hash that
    /// reveals no peer. The hash includes this side's certificate, so a session is never resumed after the certificate has changed.
    /// </summary>
    private string SessionName(string address) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Certificate, Encoding.UTF8.GetBytes(address)).AsSpan(0, 16)) + ".invalid";
}
