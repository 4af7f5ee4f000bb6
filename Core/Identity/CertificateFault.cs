namespace Wetware.Core.Identity;

/// <summary>Why a peer's certificate was rejected.</summary>
internal enum CertificateFault
{
    /// <summary>The certificate is valid.</summary>
    None,

    /// <summary>There is no certificate.</summary>
    Missing,

    /// <summary>The bytes are not exactly one certificate in a supported form.</summary>
    Malformed,

    /// <summary>The certificate is not valid yet.</summary>
    NotYetValid,

    /// <summary>The certificate has expired.</summary>
    Expired,

    /// <summary>The certificate is not signed by its own key.</summary>
    NotSelfSigned,

    /// <summary>The certificate has no libp2p public-key extension, so it names no peer.</summary>
    NoPeerKey,

    /// <summary>The peer's identity key, which the libp2p extension holds, is malformed or of an unsupported kind.</summary>
    BadPeerKey,

    /// <summary>The peer's identity key, which the libp2p extension holds, did not sign the certificate's own key.</summary>
    BadPeerSignature,
}
