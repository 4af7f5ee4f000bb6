using System.Buffers;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// Standard output or error. Stopping the guest ends a wait for the stream, unless <c>blocks</c> selects blocking writes.
/// </summary>
internal sealed class OutputDescriptor(Stream stream, bool blocks) : Descriptor
{
    // The most bytes that one cancellable write copies, which bounds the host's memory use. A larger write returns a short count.
    private const int PieceBytes = 64 << 10;

    public override FileType Type => FileType.CharacterDevice;

    public override Errno Write(ReadOnlySpan<byte> source, CancellationToken stopping, out int count)
    {
        if (blocks)
        {
            stream.Write(source);
            count = source.Length;
            return Errno.Success;
        }

        var buffer = ArrayPool<byte>.Shared.Rent(Math.Min(source.Length, PieceBytes));
        try
        {
            count = Math.Min(source.Length, PieceBytes);
            source[..count].CopyTo(buffer);
            stream.WriteAsync(buffer.AsMemory(0, count), stopping).AsTask().GetAwaiter().GetResult();
            return Errno.Success;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
