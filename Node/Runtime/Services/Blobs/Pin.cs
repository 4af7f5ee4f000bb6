using System.Buffers.Binary;
using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Services.Blobs;

/// <summary>A pinned blob, and the number of replicas that each of its owners wants. The highest number counts.</summary>
internal sealed record Pin(Cid Cid, long Size, Dictionary<Guid, int> Owners)
{
    private const int HeadBytes = 1 + sizeof(long);
    private const int OwnerBytes = 16;

    /// <summary>
    /// The account that pins the WebAssembly modules of detached programs, which outlive the client that started them. Nobody has a private
    /// key for this account.
    /// </summary>
    public static PeerId Programs { get; } = PeerId.FromPublicKey(SHA512.HashData("detached programs"u8));

    public bool IsModule => Owners.ContainsKey(OwnerOf(Programs));

    public int Replicas => Owners.Values.Max();

    public static Guid OwnerOf(PeerId account) => new(SHA256.HashData(account.Bytes).AsSpan(0, OwnerBytes));

    /// <summary>Parses a stored pin. One in the old format, which has no owners, belongs to no account.</summary>
    public static Pin Read(KeyEntry entry)
    {
        Invariant.Check(Cid.TryParse(entry.Key, out var cid));
        var value = entry.Value.ToArray();
        var owners = value[HeadBytes..].Chunk(1 + OwnerBytes).Select(static owner => (new Guid(owner.AsSpan(1)), (int)owner[0]));
        return new Pin(
            cid,
            BinaryPrimitives.ReadInt64LittleEndian(value.AsSpan(1)),
            owners.DefaultIfEmpty((Guid.Empty, value[0])).ToDictionary()
        );
    }

    public byte[] ToBytes()
    {
        Invariant.Check(Owners.Count is > 0 and <= Limits.OwnersMax);
        var size = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(size, Size);
        return [(byte)Replicas, .. size, .. Owners.SelectMany(static owner => owner.Key.ToByteArray().Prepend((byte)owner.Value))];
    }
}
