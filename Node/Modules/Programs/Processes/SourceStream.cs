using Wetware.Core.Files;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// A stream that reads from a <c>ByteSource</c> capability, with one RPC call per read. Owns its reference to the source.
/// </summary>
internal sealed class SourceStream(ByteSource.Client source) : SequentialStream(FileAccess.Read)
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty)
        {
            return 0;
        }

        try
        {
            using var answer = source.Read((uint)buffer.Length, cancellationToken);
            var bytes = (await answer.ConfigureAwait(false)).Bytes;
            if (bytes.Span.Length > buffer.Length)
            {
                throw new IOException("the source returned more bytes than requested");
            }

            bytes.Span.CopyTo(buffer.Span);
            return bytes.Span.Length;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException(failure.Message, failure);
        }
    }

    public override int Read(Span<byte> buffer)
    {
        var bytes = new byte[buffer.Length];
        var count = ReadAsync(bytes).AsTask().GetAwaiter().GetResult();
        bytes.AsSpan(0, count).CopyTo(buffer);
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            source.Dispose();
        }

        base.Dispose(disposing);
    }
}
