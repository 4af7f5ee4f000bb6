namespace Wetware.Core.Identity;

/// <summary>A private key on P-256, held by a <see cref="P256Provider"/>.</summary>
internal abstract class P256Key : IDisposable
{
    /// <summary>The provider that made the key.</summary>
    public abstract P256Provider Provider { get; }

    /// <summary>The public key, as the two coordinates of its point. Callers must not change the array.</summary>
    public abstract byte[] Point { get; }

    /// <summary>The private scalar, big-endian.</summary>
    public abstract byte[] ExportScalar();

    /// <summary>Makes a copy that is disposed of independently.</summary>
    public abstract P256Key Copy();

    /// <summary>Signs the SHA-256 of a message with ECDSA, in DER.</summary>
    public abstract byte[] Sign(ReadOnlySpan<byte> message);

    /// <summary>The shared secret of ECDH, before any hash; null if the point is not on the curve.</summary>
    public abstract byte[]? Agree(ReadOnlySpan<byte> point);

    /// <inheritdoc/>
    public abstract void Dispose();
}
