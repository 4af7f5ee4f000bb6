using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>
/// TLS 1.3 in which both sides prove their peer ids, as in libp2p's TLS specification. The application protocol, on which both must agree,
/// contains this protocol's name, its major version and the cluster's namespace, so clusters do not mix. The cryptography provider of this
/// side's key (the system's or the managed one) also implements TLS.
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

    private readonly ReceiveThreads _threads = new();
    private readonly VerifiedCertificates _verified;
    private readonly OwnCertificate _own;
    private readonly byte[] _protocol;
    private readonly string _ns;
    private readonly IAdmission _admission;

    /// <param name="key">
    /// The key that identifies this side. The constructor creates a TLS certificate for it. That certificate has a separate key, which
    /// exists in memory only.
    /// </param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="clock">The clock for the validity of certificates.</param>
    /// <param name="admission">Decides which peers are accepted; null for all.</param>
    /// <exception cref="WetwareOptionsException">The key is from the system's provider, and this system has no TLS 1.3.</exception>
    public TlsSecurity(PeerKey key, string ns, TimeProvider clock, IAdmission? admission = null)
        : this(key, own => NewProvider(own, clock.GetUtcNow()), ns, clock, admission)
    {
        if (key.Provider == CryptoProvider.System && !SystemTls.IsSupported)
        {
            Dispose();
            throw new WetwareOptionsException("this system's cryptography has no TLS 1.3; choose the provider auto or managed");
        }
    }

    /// <param name="key">The key that identifies this side.</param>
    /// <param name="make">Creates the certificate of this side.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="clock">The clock for the validity of certificates.</param>
    /// <param name="admission">Decides which peers are accepted; null for all.</param>
    internal TlsSecurity(PeerKey key, Func<PeerKey, ITlsProvider> make, string ns, TimeProvider clock, IAdmission? admission = null)
    {
        _verified = new VerifiedCertificates(clock, key.Provider);
        _admission = admission ?? IAdmission.Open;
        _ns = ns;
        _own = new OwnCertificate(key.Copy(), make);
        _protocol = Encoding.UTF8.GetBytes($"ww/{ProtocolMajor}/{ns}");
    }

    public async Task<PeerConnection> ConnectAsync(EndPoint endPoint, PeerId expected, CancellationToken cancellationToken)
    {
        (IPEndPoint, IPEndPoint)? ends = null;
        var secured = await ConnectAsync(expected, DialAsync).ConfigureAwait(false);
        return expected.IsNone ? secured with { Ends = ends } : secured;

        async Task<FrameTransport> DialAsync(ITlsProvider own, PeerCheck check)
        {
            var socket = await Transports.DialAsync(endPoint, cancellationToken).ConfigureAwait(false);
            ends = (socket.LocalEndPoint, socket.RemoteEndPoint) is (IPEndPoint local, IPEndPoint remote) ? (local, remote) : null;
            return await own.ConnectAsync(StreamSocket.For(socket, _threads), $"{endPoint}", check, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public Task<PeerConnection> ConnectAsync(Stream stream, string name, PeerId expected, CancellationToken cancellationToken) =>
        ConnectAsync(expected, (own, check) => own.ConnectAsync(stream, name, check, cancellationToken));

    public async Task<PeerConnection> AcceptAsync(Socket socket, CancellationToken cancellationToken)
    {
        var (check, own) = (new PeerCheck(_protocol, PeerId.None, _verified, _admission), _own.Current);
        try
        {
            var transport = await own.AcceptAsync(StreamSocket.For(socket, _threads), check, cancellationToken).ConfigureAwait(false);
            return new PeerConnection(transport, check.Peer, ChannelBinding.Of(server: own.Certificate, client: check.Certificate));
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or SocketException)
        {
            throw Explain(failure, check);
        }
    }

    public void Dispose() => _own.Dispose();

    private static ITlsProvider NewProvider(PeerKey key, DateTimeOffset now) =>
        key.Provider == CryptoProvider.Managed
            ? ManagedTls.Create(key, now - s_validity, now + s_validity)
            : new SystemTls(PeerCertificate.Create(key, now - s_validity, now + s_validity));

    private async Task<PeerConnection> ConnectAsync(PeerId expected, Func<ITlsProvider, PeerCheck, Task<FrameTransport>> connect)
    {
        var (check, own) = (new PeerCheck(_protocol, expected, _verified, _admission), _own.Current);
        try
        {
            var transport = await connect(own, check).ConfigureAwait(false);
            return new PeerConnection(transport, check.Peer, ChannelBinding.Of(server: check.Certificate, client: own.Certificate))
            {
                Membership = check.Membership,
            };
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            throw Explain(failure, check, hint: " (is that the address of a Wetware node?)");
        }
    }

    private string OtherProtocol => $"it has another namespace than '{_ns}', or another major version than {ProtocolMajor}";

    private HandshakeException Explain(Exception failure, PeerCheck check, string hint = "")
    {
        if (check.Refusal is { } refusal)
        {
            return new HandshakeException(refusal, failure) { Other = check.Other };
        }

        var cause = failure;
        while (cause is not Org.BouncyCastle.Tls.TlsException && cause.InnerException is { } inner)
        {
            cause = inner;
        }

        // The TLS alert no_application_protocol appears as its number (120, RFC 7301) or its name, depending on the library's version.
        var text = cause.Message.ReplaceLineEndings(" ");
        return
            check.HasOtherProtocol
            || text.Replace('_', ' ').Contains("no application protocol", StringComparison.OrdinalIgnoreCase)
            || text.Contains("reason(1120)", StringComparison.Ordinal)
            ? new HandshakeException(OtherProtocol, failure)
            : new HandshakeException(
                $"no TLS handshake: {text}{(failure is IOException ? " (it has stopped or is overloaded, or it runs with --insecure or the option Insecure)" : hint)}",
                failure
            );
    }
}
