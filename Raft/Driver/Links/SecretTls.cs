using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Links;

/// <summary>
/// Mutual TLS between the holders of a secret. Each process makes a certificate with a key of its own, and signs that key with one that it
/// derives from the secret. Safe for concurrent use.
/// </summary>
internal sealed class SecretTls : IDisposable
{
    private const string Purpose = "raft";

    private readonly string _secretName;
    private readonly PeerId[] _signers;
    private readonly X509Certificate2 _certificate;
    private readonly SslStreamCertificateContext _context;

    public SecretTls(ClusterSecret secret)
    {
        _secretName = secret.ToString();
        _signers = new PeerId[secret.Count];
        for (var index = 0; index < secret.Count; index++)
        {
            using var accepted = secret.DeriveKey(Purpose, index);
            _signers[index] = accepted.Peer;
        }

        // The certificate proves a key, not a date. With a shorter validity, a wrong clock would shut a member out.
        using var signer = secret.DeriveKey(Purpose);
        _certificate = PeerCertificate.Create(signer, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1000));
        _context = SslStreamCertificateContext.Create(_certificate, additionalCertificates: null, offline: true);
    }

    /// <summary>Makes the handshake, as <see cref="RaftMemberOptions.Secure"/> does.</summary>
    /// <exception cref="InvalidDataException">The peer wants no TLS from a secret.</exception>
    /// <exception cref="AuthenticationException">The peer does not have the secret.</exception>
    public async Task<Stream> SecureAsync(Stream plain, string? dialed, CancellationToken cancellationToken)
    {
        var preamble = Preamble.Tls.ToArray();
        await plain.WriteAsync(preamble, cancellationToken).ConfigureAwait(false);
        var count = await plain
            .ReadAtLeastAsync(preamble, preamble.Length, throwOnEndOfStream: false, cancellationToken)
            .ConfigureAwait(false);
        if (count < preamble.Length)
        {
            throw new IOException("it has closed the connection");
        }

        Preamble.Require(Preamble.Tls, preamble);

        // The certificate is judged after the handshake. So both ends see the other's, and both can name a wrong secret.
        var tls = new SslStream(plain, leaveInnerStreamOpen: false, static (_, certificate, _, _) => certificate is not null);
        try
        {
            await HandshakeAsync(tls, isClient: dialed is not null, cancellationToken).ConfigureAwait(false);
            if (!IsSigned(tls.RemoteCertificate))
            {
                throw new AuthenticationException($"it does not have {_secretName}; give all members the same Secret");
            }

            return tls;
        }
        catch
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public void Dispose() => _certificate.Dispose();

    private Task HandshakeAsync(SslStream tls, bool isClient, CancellationToken cancellationToken)
    {
        // No authority is involved, so a stranger's certificate must not cause a download.
        var noChain = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        if (isClient)
        {
            SslClientAuthenticationOptions client = new()
            {
                TargetHost = "raft.invalid",
                ClientCertificateContext = _context,
                CertificateChainPolicy = noChain,
                AllowTlsResume = false,
            };
            return tls.AuthenticateAsClientAsync(client, cancellationToken);
        }

        SslServerAuthenticationOptions server = new()
        {
            ServerCertificateContext = _context,
            ClientCertificateRequired = true,
            CertificateChainPolicy = noChain,
            AllowTlsResume = false,
        };
        return tls.AuthenticateAsServerAsync(server, cancellationToken);
    }

    private bool IsSigned(X509Certificate? certificate) =>
        PeerCertificate.TryVerify(certificate?.GetRawCertData(), DateTimeOffset.UnixEpoch, out var signer, out _)
        && _signers.Contains(signer.Peer);
}
