namespace Wetware.Wasm.Binary;

/// <summary>The second bytes of unassigned vector opcodes (core specification, section 5.4.8).</summary>
internal static class FreeSimdCodes
{
    private static ReadOnlySpan<byte> Codes =>
        [0x9a, 0xa2, 0xa5, 0xa6, 0xaf, 0xb0, 0xb2, 0xb3, 0xb4, 0xbb, 0xc2, 0xc5, 0xc6, 0xcf, 0xd0, 0xd2, 0xd3, 0xd4, 0xe2, 0xee];

    /// <summary>Whether an opcode is unassigned. Ignores its first byte, which is the prefix.</summary>
    public static bool Contains(int opcode) => Codes.Contains((byte)opcode);
}
