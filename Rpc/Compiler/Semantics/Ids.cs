using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Wetware.Compiler.Semantics;

/// <summary>Computes the ids of declarations that do not state one.</summary>
internal static class Ids
{
    private const ulong HighBit = 1UL << 63;

    public static ulong Random() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) | HighBit;

    public static ulong OfChild(ulong parent, string name) => Derive(parent, Encoding.UTF8.GetBytes(name));

    public static ulong OfGroup(ulong parent, int index) => Derive(parent, [(byte)index, (byte)(index >> 8)]);

    public static ulong OfParameters(ulong parent, int method, bool results) =>
        Derive(parent, [(byte)method, (byte)(method >> 8), (byte)(results ? 1 : 0)]);

    [SuppressMessage("Security", "CA5351", Justification = "The format defines ids by MD5. They protect nothing.")]
    private static ulong Derive(ulong parent, ReadOnlySpan<byte> suffix)
    {
        byte[] input = [.. new byte[8], .. suffix];
        BinaryPrimitives.WriteUInt64LittleEndian(input, parent);
        return BinaryPrimitives.ReadUInt64BigEndian(MD5.HashData(input)) | HighBit;
    }
}
