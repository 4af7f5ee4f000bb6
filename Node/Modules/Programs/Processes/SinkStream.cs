using Wetware.Core.Files;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// A stream that writes a program's output to a <c>ByteSink</c> capability over RPC. Flow control makes a fast writer wait. Owns its
/// reference to the sink.
/// </summary>
internal sealed class SinkStream(ByteSink.Client sink, OutputPump pump, OutputTail tail)
    : SequentialStream(FileAccess.Write),
        OutputPump.IDestination
{
    private readonly CancellationTokenSource _closed = new();
    private volatile Exception? _lost;

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_lost is { } lost)
        {
            throw new IOException(lost.Message, lost);
        }

        tail.Add(buffer.Span);
        while (!pump.TryWrite(this, buffer.Span, out var room))
        {
            await room.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask SendAsync(ReadOnlyMemory<byte> batch)
    {
        try
        {
            await sink.WriteAsync(batch.Span, _closed.Token).ConfigureAwait(false);
        }
        catch (Exception lost) when (IsLoss(lost))
        {
            _lost = lost;
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer) => WriteAsync(buffer.ToArray()).AsTask().GetAwaiter().GetResult();

    public override void Flush()
    {
        // The pump sends each write as soon as it can, so there is nothing to flush.
    }

    /// <summary>Returns when all written data has been received or is lost.</summary>
    public async Task EndAsync()
    {
        try
        {
            await pump.Drained.ConfigureAwait(false);
            using var answer = sink.End(_closed.Token);
            await answer.ConfigureAwait(false);
        }
        catch (Exception lost) when (IsLoss(lost))
        {
            // The reader is gone, so the rest of the output is lost.
            Metrics.OutputsLost.Add(1);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _closed.Cancel();
            sink.Dispose();
        }

        base.Dispose(disposing);
    }

    private static bool IsLoss(Exception failure) => failure is RpcException or OperationCanceledException or ObjectDisposedException;
}
