using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto;
using Org.BouncyCastle.Tls.Crypto.Impl;
using Org.BouncyCastle.Tls.Crypto.Impl.BC;
using Wetware.Core.Identity;

namespace Wetware.Client.Net.Managed;

/// <summary>The algorithms of one connection: BouncyCastle's, with <see cref="RecordCipher"/> for the records.</summary>
internal sealed class RecordCrypto : BcTlsCrypto, IDisposable
{
    private readonly List<RecordCipher> _ciphers = [];

    /// <summary>Limits the size of a certificate before it is parsed, because its sender is not authenticated yet.</summary>
    public override TlsCertificate CreateCertificate(short type, byte[] encoding) =>
        encoding.Length <= IdentityLimits.CertificateBytesMax
            ? base.CreateCertificate(type, encoding)
            : throw new TlsFatalAlert(AlertDescription.bad_certificate);

    public void Dispose() => _ciphers.ForEach(static cipher => cipher.Dispose());

    protected override TlsAeadCipher CreateCipher_Aes_Gcm(TlsCryptoParameters cryptoParams, int cipherKeySize, int macSize)
    {
        _ciphers.AddRange(new RecordCipher(isEncrypting: true, macSize), new RecordCipher(isEncrypting: false, macSize));
        return new TlsAeadCipher(cryptoParams, _ciphers[^2], _ciphers[^1], cipherKeySize, macSize, TlsAeadCipher.AEAD_GCM);
    }
}
