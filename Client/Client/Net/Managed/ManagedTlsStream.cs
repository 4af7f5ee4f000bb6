using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Org.BouncyCastle.Tls;
using Wetware.Core.Files;

namespace Wetware.Client.Net.Managed;

/// <summary>
/// TLS over a stream, for one reader and one writer at a time. After the handshake, only a write sends bytes, so the answer to a TLS key
/// update is sent with the next write. A zero-byte read waits until there is decrypted data or the stream ends.
/// </summary>
/// <param name="inner">The underlying stream, which this object owns. Its zero-byte reads should wait for data too.</param>
/// <param name="isServer">The role in the handshake.</param>
internal sealed class ManagedTlsStream(Stream inner, bool isServer) : SequentialStream(FileAccess.ReadWrite)
{
    /// <summary>
    /// The maximum plaintext bytes in a TLS record (RFC 8446, 5.1). Encrypting no more at a time keeps BouncyCastle's buffers small.
    /// </summary>
    private const int RecordBytesMax = 1 << 14;

    /// <summary>Room for a full record with its header, padding and tag.</summary>
    private const int ReceiveBytes = RecordBytesMax + 5 + 256;

    /// <summary>Guards the TLS protocol object, in which sending and receiving share state. Never held during I/O.</summary>
    private readonly Lock _lock = new();
    private readonly RecordCrypto _crypto = new();
    private TlsProtocol _protocol = null!;

    private bool IsReadable
    {
        get
        {
            lock (_lock)
            {
                return _protocol.ApplicationDataAvailable > 0 || _protocol.IsClosed;
            }
        }
    }

    /// <summary>Performs the handshake. Must be called once, before all other methods.</summary>
    /// <exception cref="AuthenticationException">One side refused it.</exception>
    /// <exception cref="IOException">The connection ended.</exception>
    public async Task AuthenticateAsync(Handshake handshake, CancellationToken cancellationToken)
    {
        _protocol = handshake.Begin(_crypto, isServer);
        try
        {
            await SendAsync([], cancellationToken).ConfigureAwait(false);
            while (_protocol.IsHandshaking)
            {
                await ReceiveAsync(cancellationToken).ConfigureAwait(false);
                await SendAsync([], cancellationToken).ConfigureAwait(false);
            }
        }
        catch (TlsException refused)
        {
            // Send the TLS alert, which tells the other side why, if that side is still connected.
            await SendAsync([], cancellationToken).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new AuthenticationException(refused.Message, refused);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!IsReadable)
        {
            await ReceiveAsync(cancellationToken).ConfigureAwait(false);
        }

        return Read(buffer.Span);
    }

    /// <summary>Reads bytes that are already decrypted. It never blocks, so the caller must first await a zero-byte read.</summary>
    public override int Read(Span<byte> buffer)
    {
        lock (_lock)
        {
            return IsReadable ? _protocol.ReadApplicationData(buffer) : throw new NotSupportedException("only asynchronous reads can wait");
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        for (int count; !buffer.IsEmpty; buffer = buffer[count..])
        {
            count = Math.Min(buffer.Length, RecordBytesMax);
            var records = Encrypt(buffer[..count]);
            inner.Write(records);
            ArrayPool<byte>.Shared.Return(records.Array!);
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (int count; !buffer.IsEmpty; buffer = buffer[count..])
        {
            count = Math.Min(buffer.Length, RecordBytesMax);
            await SendAsync(buffer.Span[..count], cancellationToken).ConfigureAwait(false);
        }
    }

    public override void Flush() => inner.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
            lock (_lock)
            {
                _crypto.Dispose();
            }
        }

        base.Dispose(disposing);
    }

    /// <summary>
    /// Reads once from the inner stream. A pooled buffer is rented only when data has arrived, so an idle connection holds none.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask ReceiveAsync(CancellationToken cancellationToken)
    {
        _ = await inner.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
        var buffer = ArrayPool<byte>.Shared.Rent(ReceiveBytes);
        var count = await inner.ReadAsync(buffer.AsMemory(0, ReceiveBytes), cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            if (count > 0)
            {
                _protocol.OfferInput(buffer, 0, count);
            }
            else if (_protocol.IsHandshaking)
            {
                throw new IOException("the connection ended during the handshake");
            }
            else
            {
                _protocol.CloseInput();
            }
        }

        ArrayPool<byte>.Shared.Return(buffer);
    }

    private ValueTask SendAsync(ReadOnlySpan<byte> plain, CancellationToken cancellationToken)
    {
        return SendRecordsAsync(Encrypt(plain));

        async ValueTask SendRecordsAsync(ArraySegment<byte> records)
        {
            if (records.Count > 0)
            {
                await inner.WriteAsync(records, cancellationToken).ConfigureAwait(false);
            }

            ArrayPool<byte>.Shared.Return(records.Array!);
        }
    }

    /// <summary>Encrypts the data, and returns all pending TLS output in a pooled array.</summary>
    private ArraySegment<byte> Encrypt(ReadOnlySpan<byte> plain)
    {
        lock (_lock)
        {
            if (!plain.IsEmpty)
            {
                _protocol.WriteApplicationData(plain);
            }

            var records = ArrayPool<byte>.Shared.Rent(_protocol.GetAvailableOutputBytes());
            return new(records, 0, _protocol.ReadOutput(records, 0, records.Length));
        }
    }
}
