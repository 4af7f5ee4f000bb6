using System.IO.Pipelines;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client.Net;

/// <summary>
/// A connection through a relay, as a stream of bytes to and from the peer behind the relay. Owns its reference to the relay, and the
/// connection to it if that was opened for this purpose.
/// </summary>
internal sealed class Circuit : SequentialStream
{
    /// <summary>The number of received bytes that can wait to be read. Beyond it, the relay waits, and the peer too.</summary>
    private const int BufferedBytesMax = 256 << 10;

    /// <summary>The maximum number of bytes in one call to the relay.</summary>
    private const int ChunkBytesMax = 64 << 10;

    private readonly Stream _incoming;
    private readonly Relay.Bytes.Client _forth;
    private readonly IAsyncDisposable? _owned;
    private int _isDisposed;

    private Circuit(Stream incoming, Relay.Bytes.Client forth, IAsyncDisposable? owned)
        : base(FileAccess.ReadWrite) => (_incoming, _forth, _owned) = (incoming, forth, owned);

    /// <summary>Asks a relay to connect to a peer.</summary>
    /// <param name="relay">The relay. The caller still owns it.</param>
    /// <param name="peer">The peer to reach.</param>
    /// <param name="owned">The connection to the relay, if the stream is to dispose of it; otherwise null.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="RpcException">The relay refused the call, or could not reach the peer.</exception>
    public static async Task<Circuit> OpenAsync(
        Relay.Client relay,
        PeerId peer,
        IAsyncDisposable? owned,
        CancellationToken cancellationToken
    )
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: BufferedBytesMax, resumeWriterThreshold: BufferedBytesMax / 2));
        using var back = Relay.Bytes.Client.Serve(new Inlet(pipe.Writer));
        var request = relay.ConnectRequest();
        request.Params.SetPeer(peer.Bytes);
        request.Params.SetBack(back);
        using var answer = request.Send(cancellationToken);
        return new Circuit(pipe.Reader.AsStream(), (await answer.ConfigureAwait(false)).Forth.AddRef(), owned);
    }

    /// <summary>The relay of a session. Borrowed.</summary>
    /// <exception cref="WetwareException">The session has none.</exception>
    public static Relay.Client RelayOf(HeldSession session) => new WetwareSession(session).GetService<Relay.Client>(ServiceName);

    /// <summary>The name of this service in sessions and policies.</summary>
    public const string ServiceName = "relay";

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _incoming.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            for (var rest = buffer; rest.Length > 0; )
            {
                var chunk = rest[..Math.Min(rest.Length, ChunkBytesMax)];
                await _forth.WriteAsync(chunk.Span, cancellationToken).ConfigureAwait(false);
                rest = rest[chunk.Length..];
            }
        }
        catch (RpcException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Flush()
    {
        // Writes are sent at once, so there is nothing to flush.
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        if (disposing && Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            _forth.Dispose();
            _incoming.Dispose();
            _ = _owned?.DisposeAsync().AsTask();
        }

        base.Dispose(disposing);
    }

    /// <summary>Receives the bytes from the peer. The relay releases its reference when the peer has closed the connection.</summary>
    private sealed class Inlet(PipeWriter writer) : Relay.Bytes.IServer, IDisposable
    {
        public async ValueTask WriteAsync(CallContext<Relay.Bytes.WriteParams.Reader, StreamResult.Builder> call)
        {
            var flushed = await writer.WriteAsync(call.Params.Bytes.DangerousGetMemory(), call.Cancellation).ConfigureAwait(false);
            if (flushed.IsCompleted)
            {
                throw new RpcException("the connection was closed");
            }
        }

        public void Dispose() => writer.Complete();
    }
}
