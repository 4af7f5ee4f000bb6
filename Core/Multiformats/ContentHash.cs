namespace Wetware.Core.Multiformats;

/// <summary>The hash function of a <see cref="Cid"/>. The numbers are those of multihash.</summary>
public enum ContentHash
{
    /// <summary>SHA-256.</summary>
    Sha256 = Multihash.Sha256,

    /// <summary>BLAKE3 with 256 bits.</summary>
    Blake3 = 0x1e,
}
