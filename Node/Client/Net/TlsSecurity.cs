using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>
/// TLS 1.3 in which both sides prove their peer ids, as in libp2p's TLS specification. The application protocol, on which both must agree,
/// contains this protocol's name, its major version and the cluster's namespace, so clusters do not mix. A resumed session
/// contains the certificates of its first handshake, which are checked again.
/// </summary>
internal sealed class TlsSecurity : IConnectionSecurity
{
    /// <summary>The major version of the protocol. Peers with another one are rejected.</summary>
    private const int ProtocolMajor = 1;

    /// <summary>
    /// How long a certificate is valid before and after its creation: longer than any error of a clock. A certificate exists as long as its
    /// process and proves a key, not a date. With a short validity, a wrong clock would disconnect a node.
    /// </summary>
    private static readonly TimeSpan s_validity = TimeSpan.FromDays(3650);

    private readonly VerifiedCertificates _verified;
    private readonly OwnCertificate _own;
    private readonly SslApplicationProtocol _protocol;
    private readonly string _ns;
    private readonly IAdmission _admission;

    /// <param name="key">
    /// The key that identifies this side. The constructor creates a certificate for it, with a key that exists in memory only.
    /// </param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="clock">The clock for the validity of certificates.</param>
    /// <param name="admission">Decides which peers are accepted; null for all.</param>
    public TlsSecurity(PeerKey key, string ns, TimeProvider clock, IAdmission? admission = null)
        : this(
            key,
            own => PeerCertificate.Create(own, clock.GetUtcNow() - s_validity, clock.GetUtcNow() + s_validity),
            ns,
            clock,
            admission
        ) { }

    /// <param name="key">The key that identifies this side.</param>
    /// <param name="make">Creates the certificate of this side.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="clock">The clock for the validity of certificates.</param>
    /// <param name="admission">Decides which peers are accepted; null for all.</param>
    internal TlsSecurity(PeerKey key, Func<PeerKey, X509Certificate2> make, string ns, TimeProvider clock, IAdmission? admission = null)
    {
        _verified = new VerifiedCertificates(clock);
        _admission = admission ?? IAdmission.Open;
        _ns = ns;
        _own = new OwnCertificate(key.Copy(), make);
        _protocol = new SslApplicationProtocol(Encoding.UTF8.GetBytes($"ww/{ProtocolMajor}/{ns}"));
    }

    public Task<PeerConnection> ConnectAsync(EndPoint endPoint, PeerId expected, CancellationToken cancellationToken) =>
        ConnectAsync($"{endPoint}", expected, (options, agree) => Transports.ConnectTlsAsync(endPoint, options, agree, cancellationToken));

    public Task<PeerConnection> ConnectAsync(Stream stream, string name, PeerId expected, CancellationToken cancellationToken) =>
        ConnectAsync(name, expected, async (options, agree) =>
        {
            var secured = new SslStream(stream);
            try
            {
                await secured.AuthenticateAsClientAsync(options, cancellationToken).ConfigureAwait(false);
                agree(secured);
                return Transports.FromStream(secured, name);
            }
            catch
            {
                await secured.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        });

    private async Task<PeerConnection> ConnectAsync(
        string address,
        PeerId expected,
        Func<SslClientAuthenticationOptions, Action<SslStream>, Task<FrameTransport>> connect
    )
    {
        var (check, own) = (new PeerCheck(expected, _verified, _admission), _own.Current);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = SessionName(address, own.Der),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [_protocol],
            ClientCertificateContext = own.Context,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) => check.IsBelieved(certificate, chain),
            CertificateChainPolicy = NoChain(),
        };
        try
        {
            var transport = await connect(options, stream => Agree(stream, check)).ConfigureAwait(false);
            return new PeerConnection(transport, check.Peer, ChannelBinding.Of(server: check.Certificate, client: own.Der));
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            throw Explain(failure, check);
        }
    }

    public async Task<PeerConnection> AcceptAsync(Socket socket, CancellationToken cancellationToken)
    {
        var (check, own) = (new PeerCheck(PeerId.None, _verified, _admission), _own.Current);
        var options = new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [_protocol],
            ServerCertificateContext = own.Context,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) => check.IsBelieved(certificate, chain),
            CertificateChainPolicy = NoChain(),
        };
        try
        {
            var transport = await Transports
                .AcceptTlsAsync(socket, options, stream => Agree(stream, check), cancellationToken)
                .ConfigureAwait(false);
            return new PeerConnection(transport, check.Peer, ChannelBinding.Of(server: own.Der, client: check.Certificate));
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or SocketException)
        {
            throw Explain(failure, check);
        }
    }

    public void Dispose() => _own.Dispose();

    /// <summary>The platform does not build a certificate chain, because no authority is involved.</summary>
    private static X509ChainPolicy NoChain() =>
        new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };

    /// <summary>
    /// The server name, under which the platform keeps a session. It is sent in the clear, so it names no peer. It depends on this side's
    /// certificate, so a session never continues under another one.
    /// </summary>
    private static string SessionName(string address, byte[] certificate) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(certificate, Encoding.UTF8.GetBytes(address)).AsSpan(0, 16)) + ".invalid";

    /// <summary>Rejects a peer that is not proved, or does not select the application protocol.</summary>
    private void Agree(SslStream stream, PeerCheck check)
    {
        // A platform need not ask for the validation of a resumed session.
        if (check.Peer.IsNone && !check.IsBelieved(stream.RemoteCertificate, chain: null))
        {
            throw new AuthenticationException(check.Refusal);
        }

        if (stream.NegotiatedApplicationProtocol != _protocol)
        {
            throw new HandshakeException(OtherProtocol);
        }
    }

    private string OtherProtocol => $"it has another namespace than '{_ns}', or another major version than {ProtocolMajor}";

    private HandshakeException Explain(Exception failure, PeerCheck check)
    {
        if (check.Refusal is { } refusal)
        {
            return new HandshakeException(refusal, failure) { Other = check.Other };
        }

        var cause = failure;
        while (cause.InnerException is { } inner)
        {
            cause = inner;
        }

        // The alert has a number (RFC 7301, 120) and, depending on the library's version, a name.
        var text = cause.Message.ReplaceLineEndings(" ");
        return
            text.Contains("no application protocol", StringComparison.OrdinalIgnoreCase)
            || text.Contains("reason(1120)", StringComparison.Ordinal)
            ? new HandshakeException(OtherProtocol, failure)
            : new HandshakeException(
                $"no TLS handshake: {text}{(failure is IOException ? " (it has stopped, or it runs with --insecure)" : "")}",
                failure
            );
    }
}
