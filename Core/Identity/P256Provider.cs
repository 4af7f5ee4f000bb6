namespace Wetware.Core.Identity;

/// <summary>
/// Makes keys on P-256 and verifies their signatures. A point (a public key) is passed as its two concatenated coordinates. Providers have
/// no state.
/// </summary>
internal abstract class P256Provider
{
    /// <summary>The environment variable that says what <see cref="CryptoProvider.Auto"/> means.</summary>
    internal const string Variable = "WW_CRYPTO";

    private static readonly string s_chosen = Environment.GetEnvironmentVariable(Variable) ?? "";

    /// <summary>Which provider this is; never <see cref="CryptoProvider.Auto"/>.</summary>
    public abstract CryptoProvider Kind { get; }

    /// <summary>The provider for an option.</summary>
    /// <exception cref="WetwareOptionsException">The option or the environment variable names no provider.</exception>
    public static P256Provider For(CryptoProvider option) =>
        (option == CryptoProvider.Auto ? Choose(s_chosen, OperatingSystem.IsLinux()) : option) switch
        {
            CryptoProvider.System => SystemP256.Instance,
            CryptoProvider.Managed => ManagedP256.Instance,
            _ => throw new WetwareOptionsException("Crypto is auto, system or managed"),
        };

    /// <summary>
    /// Resolves <see cref="CryptoProvider.Auto"/>. The default is the system's library only on Linux, which alone supports TLS 1.3 servers
    /// with a key that stays in memory.
    /// </summary>
    /// <param name="variable">The value of the environment variable.</param>
    /// <param name="isLinux">Whether the system is Linux.</param>
    /// <exception cref="WetwareOptionsException">The value names no provider.</exception>
    public static CryptoProvider Choose(string variable, bool isLinux) =>
        variable.ToUpperInvariant() switch
        {
            "" or "AUTO" => isLinux ? CryptoProvider.System : CryptoProvider.Managed,
            "SYSTEM" => CryptoProvider.System,
            "MANAGED" => CryptoProvider.Managed,
            _ => throw new WetwareOptionsException($"{Variable} must be auto, system or managed, not '{variable}'"),
        };

    /// <summary>Makes a random key.</summary>
    public abstract P256Key Create();

    /// <summary>Makes a random key that is used only for key agreement (ECDH), not for signing.</summary>
    public virtual P256Key CreateForAgreement() => Create();

    /// <summary>Creates a key from its private scalar, which is big-endian, above zero and below the order of the curve.</summary>
    public abstract P256Key Import(byte[] scalar);

    /// <summary>Reads a private key from PEM text: PKCS #8 or SEC 1.</summary>
    /// <exception cref="FormatException">The text is not one unencrypted private key on P-256.</exception>
    public abstract P256Key ReadPem(string pem);

    /// <summary>Verifies an ECDSA signature, in DER, of a message's SHA-256. No signature is valid for a point off the curve.</summary>
    public abstract bool Verify(ReadOnlySpan<byte> point, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature);
}
