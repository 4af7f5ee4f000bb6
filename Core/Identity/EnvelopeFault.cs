namespace Wetware.Core.Identity;

/// <summary>Why an envelope was rejected.</summary>
internal enum EnvelopeFault
{
    /// <summary>The envelope is valid.</summary>
    None,

    /// <summary>The bytes are not an envelope.</summary>
    Malformed,

    /// <summary>The signer's public key is malformed.</summary>
    BadKey,

    /// <summary>The payload has another type than the one expected.</summary>
    OtherPayload,

    /// <summary>The signature does not match the key, the payload and the domain.</summary>
    BadSignature,
}
