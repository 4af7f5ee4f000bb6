using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto;
using Wetware.Core.Identity;

namespace Wetware.Client.Net.Managed;

/// <summary>What one side offers in a handshake, and what it learns. Both sides present a certificate with a key on P-256.</summary>
/// <param name="certificate">The certificate of this side in DER.</param>
/// <param name="key">The private key of that certificate.</param>
/// <param name="protocol">The only application protocol.</param>
internal sealed class Handshake(byte[] certificate, P256Key key, byte[] protocol)
{
    /// <summary>The other side's certificates in DER.</summary>
    public List<byte[]> PeerCertificates { get; } = [];

    /// <summary>The application protocol; empty if none was agreed.</summary>
    public byte[] SelectedProtocol { get; private set; } = [];

    private static SignatureAndHashAlgorithm Algorithm =>
        SignatureScheme.GetSignatureAndHashAlgorithm(SignatureScheme.ecdsa_secp256r1_sha256);

    private static int[] Suites => [CipherSuite.TLS_AES_128_GCM_SHA256, CipherSuite.TLS_AES_256_GCM_SHA384];

    private static int[] Groups => [NamedGroup.x25519, NamedGroup.secp256r1];

    private ProtocolName[] Protocols => [ProtocolName.AsRawBytes(protocol)];

    /// <summary>
    /// Starts the handshake without any I/O. The returned object only buffers its input and output; the caller moves the bytes.
    /// </summary>
    public TlsProtocol Begin(TlsCrypto crypto, bool isServer)
    {
        if (isServer)
        {
            var server = new TlsServerProtocol();
            server.Accept(new Server(crypto, this));
            return server;
        }

        var client = new TlsClientProtocol();
        client.Connect(new Client(crypto, this));
        return client;
    }

    private Signer Present(TlsCrypto crypto, byte[] context) =>
        new(new Certificate(context, [new CertificateEntry(crypto.CreateCertificate(certificate), null)]), key);

    private void Receive(Certificate chain) => PeerCertificates.AddRange(chain.GetCertificateList().Select(static one => one.GetEncoded()));

    private void Complete(TlsContext context) => SelectedProtocol = context.SecurityParameters.ApplicationProtocol?.GetBytes() ?? [];

    private sealed class Server(TlsCrypto crypto, Handshake handshake) : AbstractTlsServer(crypto)
    {
        public override int[] GetSupportedGroups() => Groups;

        public override TlsCredentials GetCredentials() => handshake.Present(Crypto, []);

        public override CertificateRequest GetCertificateRequest() => new([], [Algorithm], null, null);

        public override void NotifyClientCertificate(Certificate clientCertificate) => handshake.Receive(clientCertificate);

        public override void NotifyHandshakeComplete() => handshake.Complete(m_context);

        public override bool RequiresCloseNotify() => false;

        public override bool ShouldCheckSigAlgOfPeerCerts() => false;

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.TLSv13.Only();

        protected override int[] GetSupportedCipherSuites() => Suites;

        protected override IList<ProtocolName> GetProtocolNames() => handshake.Protocols;
    }

    private sealed class Client(TlsCrypto crypto, Handshake handshake) : AbstractTlsClient(crypto), TlsAuthentication
    {
        public override TlsAuthentication GetAuthentication() => this;

        public TlsCredentials GetClientCredentials(CertificateRequest certificateRequest) =>
            handshake.Present(Crypto, certificateRequest.GetCertificateRequestContext());

        public void NotifyServerCertificate(TlsServerCertificate serverCertificate) => handshake.Receive(serverCertificate.Certificate);

        public override void NotifyHandshakeComplete() => handshake.Complete(m_context);

        public override bool RequiresCloseNotify() => false;

        public override bool ShouldCheckSigAlgOfPeerCerts() => false;

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.TLSv13.Only();

        protected override int[] GetSupportedCipherSuites() => Suites;

        protected override IList<int> GetSupportedGroups(IList<int> namedGroupRoles) => Groups;

        protected override IList<SignatureAndHashAlgorithm> GetSupportedSignatureAlgorithms() => [Algorithm];

        protected override IList<ProtocolName> GetProtocolNames() => handshake.Protocols;
    }

    /// <summary>
    /// Collects the content of the CertificateVerify message (a fixed prefix and the hash of the handshake transcript), and signs it.
    /// </summary>
    private sealed class Signer(Certificate chain, P256Key key) : TlsCredentialedSigner, TlsStreamSigner
    {
        public Certificate Certificate => chain;

        public SignatureAndHashAlgorithm SignatureAndHashAlgorithm => Algorithm;

        public Stream Stream { get; } = new MemoryStream();

        public TlsStreamSigner GetStreamSigner() => this;

        public byte[] GetSignature() => key.Sign(((MemoryStream)Stream).ToArray());

        public byte[] GenerateRawSignature(byte[] hash) => throw new NotSupportedException("the key signs messages, not hashes");
    }
}
