namespace Wetware.Rom.Host;

/// <summary>
/// The socket over which the program calls its node. The module imports the socket's functions only if this type survives the trimming.
/// So a program without a session needs nothing but WASI, and costs its node no connection.
/// </summary>
internal sealed class NodeSocket() : DescriptorStream(Descriptor)
{
    private const int Descriptor = 1000;

    public override bool CanWrite => true;

    public override int Read(Span<byte> buffer) => throw new NotSupportedException();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count;
        do
        {
            await EventLoop.WhenReadableAsync(Descriptor, cancellationToken).ConfigureAwait(false);
        } while (!TryTransfer(NativeFunction.SockRead, buffer.Span, out count));
        return count;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            if (TryTransfer(NativeFunction.SockWrite, buffer.Span, out var count))
            {
                buffer = buffer[count..];
            }
            else
            {
                await EventLoop.WhenWritableAsync(Descriptor, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <returns>False if the socket is not ready.</returns>
    private static unsafe bool TryTransfer(NativeFunction function, ReadOnlySpan<byte> buffer, out int count)
    {
        fixed (byte* first = buffer)
        {
            var moved = 0;
            var errno = Native.Call(function, (long)first, buffer.Length, (long)&moved);
            count = moved;
            if (errno == Errno.Again)
            {
                return false;
            }

            Native.Check(errno, function);
            return true;
        }
    }
}
