using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Consensus.Membership;

/// <summary>The identity of a member, and its addresses at the time when it joined. Replicated with the configuration.</summary>
/// <param name="Node">Its number in the Raft groups; see <see cref="NodeOf"/>.</param>
/// <param name="Peer">Its peer id.</param>
/// <param name="Addresses">The addresses where it can be dialed.</param>
/// <param name="Votes">Whether it wants to become a voter.</param>
internal sealed record MemberInfo(NodeId Node, PeerId Peer, ImmutableArray<Multiaddr> Addresses, bool Votes)
{
    // The number of bits of a member's number that come from its data folder.
    private const int FolderBits = 24;

    /// <summary>
    /// Whether an operator has drained the member, that is, told it to give up its vote. False again once an operator lets it vote.
    /// </summary>
    public bool IsDrained
    {
        get => field && !Votes;
        init;
    }

    /// <summary>
    /// Returns the member number of a peer with a data folder: five bytes from the end of the peer id, which come from a hash or a public
    /// key, and three bytes of the folder's incarnation, a random number that is chosen when its log is created. With another folder, the
    /// peer is another member, because it has forgotten its Raft votes and acknowledged entries.
    /// </summary>
    public static NodeId NodeOf(in PeerId peer, ulong incarnation)
    {
        var number = (PeerPart(peer) << FolderBits) | (incarnation & ((1UL << FolderBits) - 1));
        // Zero means no member, and the two highest numbers are reserved. The probability that a peer gets one of them is 2^-61.
        return new NodeId(Math.Clamp(number, 1, ulong.MaxValue - 2));
    }

    /// <summary>Whether a member number belongs to a peer.</summary>
    public static bool IsOf(NodeId node, in PeerId peer) => node.Value >> FolderBits == PeerPart(peer);

    /// <summary>Encodes the member as the context of a configuration change.</summary>
    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Votes);
        writer.Write(Node.Value);
        writer.Write((byte)Peer.Length);
        writer.Write(Peer.Bytes);
        writer.Write((ushort)Addresses.Length);
        foreach (var address in Addresses)
        {
            writer.Write((ushort)address.Bytes.Length);
            writer.Write(address.Bytes);
        }

        if (IsDrained)
        {
            writer.Write(true);
        }

        return stream.ToArray();
    }

    /// <summary>Decodes the output of <see cref="Encode"/>; null for other data.</summary>
    public static MemberInfo? Decode(ReadOnlySpan<byte> bytes)
    {
        const int Fixed = sizeof(bool) + sizeof(ulong) + sizeof(byte);
        if (
            bytes.Length < Fixed
            || bytes.Length < Fixed + bytes[Fixed - 1] + sizeof(ushort)
            || !PeerId.TryFromBytes(bytes.Slice(Fixed, bytes[Fixed - 1]), out var peer)
        )
        {
            return null;
        }

        var node = new NodeId(System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(bytes[sizeof(bool)..]));
        var rest = bytes[(Fixed + bytes[Fixed - 1])..];
        var count = System.Buffers.Binary.BinaryPrimitives.ReadUInt16LittleEndian(rest);
        rest = rest[2..];
        var addresses = ImmutableArray.CreateBuilder<Multiaddr>();
        for (var i = 0; i < count; i++)
        {
            if (rest.Length < 2)
            {
                return null;
            }

            var length = System.Buffers.Binary.BinaryPrimitives.ReadUInt16LittleEndian(rest);
            if (rest.Length < 2 + length || !Multiaddr.TryFromBytes(rest.Slice(2, length), out var address))
            {
                return null;
            }

            addresses.Add(address);
            rest = rest[(2 + length)..];
        }

        return new MemberInfo(node, peer, addresses.ToImmutable(), bytes[0] != 0) { IsDrained = rest is [1, ..] };
    }

    private static ulong PeerPart(in PeerId peer)
    {
        var bytes = peer.Bytes;
        Invariant.Check(bytes.Length >= sizeof(ulong));
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(bytes[^sizeof(ulong)..]) & (ulong.MaxValue >> FolderBits);
    }
}
