using System.Buffers;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Serves the caller's streams to a program. This object owns the capabilities for these streams until the request has been sent; then the
/// program's node does.
/// </summary>
internal sealed class StandardStreams : IDisposable
{
    private readonly List<Capability> _served = [];
    private readonly Sink? _output;

    public StandardStreams(ProcessRequest request, Stdio.Builder wire)
    {
        if (request.Input is { } input)
        {
            wire.SetInput(Serve(ByteSource.Client.Serve(new Source(input))));
        }

        if (request.Output is { } output)
        {
            _output = new Sink(output);
            wire.SetOutput(Serve(ByteSink.Client.Serve(_output)));
        }

        if (request.Error is { } error)
        {
            wire.SetError(Serve(ByteSink.Client.Serve(new Sink(error))));
        }
    }

    /// <summary>Why standard output could not be written; null if nothing of it was lost here. Still valid after disposal.</summary>
    public Exception? OutputFailure => _output?.Failure;

    public void Dispose() => _served.ForEach(static capability => capability.Dispose());

    private T Serve<T>(T client)
        where T : struct, ICapabilityClient<T>
    {
        _served.Add(client.Capability);
        return client;
    }

    private sealed class Source(Stream stream) : ByteSource.IServer
    {
        // The maximum number of bytes that one read returns. It limits the memory that the node can make this process use.
        private const int PieceBytes = 256 << 10;

        public async ValueTask ReadAsync(CallContext<ByteSource.ReadParams.Reader, ByteSource.ReadResults.Builder> call)
        {
            var wanted = (int)Math.Min(call.Params.BytesMax, PieceBytes);
            var buffer = ArrayPool<byte>.Shared.Rent(wanted);
            try
            {
                var count = await stream.ReadAsync(buffer.AsMemory(0, wanted), call.Cancellation).ConfigureAwait(false);
                call.Results.SetBytes(buffer.AsSpan(0, count));
                ArrayPool<byte>.Shared.Return(buffer);
            }
            catch (IOException failure)
            {
                throw new RpcException(failure.Message);
            }
        }
    }

    private sealed class Sink(Stream stream) : ByteSink.IServer
    {
        private volatile Exception? _failure;

        public Exception? Failure => _failure;

        public async ValueTask WriteAsync(CallContext<ByteSink.WriteParams.Reader, StreamResult.Builder> call)
        {
            try
            {
                var count = call.Params.Bytes.Span.Length;
                var buffer = ArrayPool<byte>.Shared.Rent(count);
                call.Params.Bytes.Span.CopyTo(buffer);
                await stream.WriteAsync(buffer.AsMemory(0, count), call.Cancellation).ConfigureAwait(false);
                ArrayPool<byte>.Shared.Return(buffer);
                await stream.FlushAsync(call.Cancellation).ConfigureAwait(false);
            }
            catch (Exception failure) when (!call.IsCanceled)
            {
                _failure = failure;
                throw new RpcException(failure.Message);
            }
        }

        public ValueTask EndAsync(CallContext<ByteSink.EndParams.Reader, ByteSink.EndResults.Builder> call) => ValueTask.CompletedTask;
    }
}
