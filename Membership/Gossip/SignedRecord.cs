using Wetware.Core.Identity;
using Wetware.Membership.Routing;

namespace Wetware.Membership.Gossip;

/// <summary>
/// A peer's description of itself (its record), with the bytes that the peer signed (the envelope). So any member can forward it and need
/// not be trusted. Immutable. Invariant: the envelope was verified, and its signer is the record's peer.
/// </summary>
/// <param name="Record">The content.</param>
/// <param name="Envelope">The signed bytes.</param>
/// <param name="IsLeave">Whether the record announces that the peer leaves.</param>
public sealed record SignedRecord(PeerRecord Record, ReadOnlyMemory<byte> Envelope, bool IsLeave)
{
    /// <summary>The peer's public identity key, which signed the record; null only in simulations, which do not sign records.</summary>
    internal PublicKey? Signer { get; init; }

    /// <summary>The public key for key agreement with a peer whose identity key is not a P-256 key; empty for other peers.</summary>
    internal ReadOnlyMemory<byte> Exchange { get; init; }

    /// <summary>Whether the user has chosen the TTL, which then decides how long the silent peer stays in routing tables.</summary>
    internal bool IsTtlSet { get; init; }

    /// <summary>Whether the peer may be a member of the cluster. If not, the record is ignored.</summary>
    internal bool IsAdmitted { get; init; } = true;

    /// <summary>
    /// The peer's public session key (a temporary key for encrypting gossip frames), preceded by one byte with the key's number, which
    /// changes at each rotation. Empty only in simulations, which do not encrypt frames.
    /// </summary>
    internal ReadOnlyMemory<byte> Session { get; init; }

    /// <summary>The peer's short name: the last 64 bits of its peer id, which identify it in frames.</summary>
    internal ulong Tail { get; } = Record.Peer.Tail;

    /// <summary>
    /// The record's contribution to the hash of a node's member list: 64 bits that depend on the peer, the id of its process's run, and the
    /// record's sequence number.
    /// </summary>
    internal ulong Print => Mix(Mix(Mix(Tail) + Record.Seq) + Record.Server.Value);

    /// <summary>Whether this record replaces <paramref name="other"/>; see <see cref="PeerRecord.CompareAge"/>.</summary>
    internal bool Supersedes(SignedRecord other) => Record.Supersedes(other.Record);

    /// <summary>Spreads every bit of a number over all bits of the result (the finalizer of splitmix64).</summary>
    internal static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
