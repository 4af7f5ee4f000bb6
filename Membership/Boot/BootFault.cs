namespace Wetware.Membership.Boot;

/// <summary>Why a boot packet (a peer discovery datagram) was rejected.</summary>
internal enum BootFault
{
    /// <summary>The packet is valid.</summary>
    None,

    /// <summary>The datagram is longer than allowed.</summary>
    Oversized,

    /// <summary>The bytes are not a signed boot packet.</summary>
    Malformed,

    /// <summary>The signature is invalid, or the signer is not the peer that the packet names.</summary>
    Forged,
}
