using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>
/// TLS over a stream socket. Receives decrypt on the receiver's thread, and sends encrypt on the sender's thread. So a message needs no
/// more thread switches than without TLS.
/// </summary>
[SuppressMessage("Reliability", "CA2012", Justification = "The stored read is consumed once, after it has completed.")]
internal sealed class TlsSocket : StreamSocket
{
    private readonly StreamSocket _socket;
    private readonly TlsRecords _records;
    private readonly Stream _tls;

    // A pending zero-byte read. It completes when the stream has decrypted bytes, or has ended, and holds no buffer until then.
    private ValueTask<int> _decrypted;

    /// <param name="socket">A connected socket, which this object then owns.</param>
    /// <param name="wrap">
    /// Creates the TLS stream on top of the stream of encrypted bytes. After the handshake, a zero-byte read of the TLS stream must wait
    /// for decrypted bytes and complete on the thread that received them. The TLS stream must write to its inner stream only while it is
    /// itself being written to.
    /// </param>
    public TlsSocket(StreamSocket socket, Func<Stream, Stream> wrap)
        : base(socket.Socket, socket.Threads)
    {
        _socket = socket;
        _records = new TlsRecords(socket);
        _tls = wrap(_records);
    }

    public override bool HasMore => _decrypted.IsCompleted;

    public override Poller? NextPoller() => _socket.NextPoller();

    /// <summary>Performs the handshake. Must be called once, before all other methods. No thread waits for the peer.</summary>
    /// <param name="authenticate">Calls the stream's method for the client or the server, and checks the result.</param>
    public async Task AuthenticateAsync(Func<Stream, Task> authenticate)
    {
        _socket.Waits = false;
        await authenticate(_tls).ConfigureAwait(false);
        _records.IsOpen = true;
        _decrypted = _tls.ReadAsync(Memory<byte>.Empty);
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">The peer sent data that is not TLS, or ended the session with an error.</exception>
    public override int Receive(Span<byte> room, Span<byte> behind)
    {
        try
        {
            _socket.Waits = Waits;
            while (!HasMore)
            {
                _records.Receive();
                if (!HasMore && !Waits)
                {
                    return -1;
                }
            }

            _ = _decrypted.Result;
            var count = _tls.Read(room);
            _decrypted = _tls.ReadAsync(Memory<byte>.Empty);
            return count;
        }
        catch (Exception failure)
        {
            throw Explain(failure);
        }
    }

    /// <summary>Encrypts bytes, and sends as many of them as fit. Buffers the rest until <c>TryFlush</c>.</summary>
    /// <inheritdoc/>
    public override int Send(List<ArraySegment<byte>> buffers)
    {
        Invariant.Check(_records.IsEmpty);
        var taken = 0;
        foreach (var buffer in buffers)
        {
            taken += Math.Min(buffer.Count, Limits.TlsSendBytesMax - taken);
        }

        _records.Reserve(taken + Limits.TlsOverheadBytes);
        try
        {
            for (int i = 0, left = taken; left > 0; left -= buffers[i++].Count)
            {
                _tls.Write(buffers[i].AsSpan(0, Math.Min(buffers[i].Count, left)));
            }
        }
        catch (Exception failure)
        {
            throw Explain(failure);
        }

        _ = _records.TrySend();
        return taken;
    }

    public override bool TryFlush() => _records.TrySend();

    public override ValueTask<int> ReceiveNothingAsync() => _socket.ReceiveNothingAsync();

    public override void WaitForRoom() => _socket.WaitForRoom();

    public override bool TryShutDown() => _socket.TryShutDown();

    // The buffers are not returned to the pool, because a send on another thread may still be using one.
    public override void Dispose()
    {
        _tls.Dispose();
        _records.Dispose();
        base.Dispose();
    }

    // The TLS stream wraps socket errors in an exception with a generic message. Use the message of the root cause instead.
    private static IOException Explain(Exception failure) => new(failure.GetBaseException().Message, failure);
}
