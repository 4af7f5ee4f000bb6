namespace Wetware.Core.Identity;

/// <summary>
/// Selects the library that implements keys on P-256, key agreement and TLS 1.3. Peers with different providers work together.
/// </summary>
public enum CryptoProvider
{
    /// <summary>
    /// The provider that the environment variable <c>WW_CRYPTO</c> names. If it is not set, <see cref="System"/> on Linux and
    /// <see cref="Managed"/> elsewhere.
    /// </summary>
    Auto,

    /// <summary>The operating system's library. It has no TLS 1.3 on macOS, or on Windows before 11 and Server 2022.</summary>
    System,

    /// <summary>BouncyCastle, which runs everywhere. Hashes and AES-GCM still come from the system.</summary>
    Managed,
}
