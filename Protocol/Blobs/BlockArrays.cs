using Wetware.Core;

namespace Wetware.Protocol.Blobs;

/// <summary>
/// The arrays of blocks, each exactly as long as its block. Those of full blocks are reused: a new one for each would make the operating
/// system clear as many pages as a transfer has, and the runtime collect its whole heap again and again. Safe for concurrent use.
/// </summary>
internal static class BlockArrays
{
    /// <summary>Returns an array of undefined content. Return it, or leave it to the garbage collector.</summary>
    public static byte[] Rent(int length)
    {
        var block = length == Limits.BlockBytesMax ? ByteArrays.Rent(length) : new byte[length];
        Invariant.Check(block.Length == length);
        return block;
    }

    public static byte[] Copy(ReadOnlySpan<byte> content)
    {
        var block = Rent(content.Length);
        content.CopyTo(block);
        return block;
    }

    /// <summary>Takes back the array of a block. There must be no other reference to it.</summary>
    public static void Return(byte[] block)
    {
        if (block.Length == Limits.BlockBytesMax)
        {
            ByteArrays.Return(block);
        }
    }
}
