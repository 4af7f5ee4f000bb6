namespace Wetware.Core.Identity;

/// <summary>The limits of signed envelopes and certificates.</summary>
internal static class IdentityLimits
{
    /// <summary>
    /// The longest signed envelope in bytes. It has room for a published message of 32 KiB, the name of its topic, a public key and a
    /// signature. A longer one is rejected as malformed.
    /// </summary>
    public const int EnvelopeBytesMax = 40 * 1024;

    /// <summary>
    /// The longest TLS certificate of a peer in bytes. One with an ECDSA key has about 500, one with an RSA key about 1,600. A longer one
    /// is rejected as malformed.
    /// </summary>
    public const int CertificateBytesMax = 4 * 1024;
}
