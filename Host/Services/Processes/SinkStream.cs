using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>Writes to a sink. Flow control makes a fast writer wait. Owns the reference.</summary>
internal sealed class SinkStream(ByteSink.Client sink) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await sink.WriteAsync(buffer.Span, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    public override void Flush()
    {
        // Writes are sent at once, so there is nothing to flush.
    }

    /// <summary>Returns when all written data has been received or is lost.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var answer = sink.End(cancellationToken);
            await answer.ConfigureAwait(false);
        }
        catch (Exception lost) when (lost is RpcException or OperationCanceledException)
        {
            // The reader is gone, so the rest of the output is lost.
            Metrics.OutputsLost.Add(1);
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            sink.Dispose();
        }

        base.Dispose(disposing);
    }
}
