using System.Threading.Tasks.Sources;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>
/// The inner stream of a TLS stream, which carries the encrypted bytes. After the handshake, it does no I/O by itself: a read waits until
/// the <c>TlsSocket</c> that owns this stream calls <see cref="Receive"/>, and written bytes wait for <see cref="TrySend"/>. It holds
/// buffers only while they contain bytes. For one receiver and one sender at a time.
/// </summary>
internal sealed class TlsRecords(StreamSocket socket) : SequentialStream(FileAccess.ReadWrite), IValueTaskSource<int>
{
    private readonly List<ArraySegment<byte>> _sending = [default];
    private ArraySegment<byte> _unsent;
    private ArraySegment<byte> _unread;
    private ManualResetValueTaskSourceCore<int> _read;

    // The destination buffer of the pending read. Invariant: null while there are unread bytes.
    private Memory<byte>? _wanted;
    private bool _hasEnded;

    /// <summary>Whether the handshake is over.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Whether everything has been sent.</summary>
    public bool IsEmpty => _unsent.Count == 0;

    private bool IsReadable => _unread.Count > 0 || _hasEnded;

    /// <summary>Receives from the socket once. If a read is pending, it completes on this thread.</summary>
    public void Receive()
    {
        Invariant.Check(!IsReadable);
        _unread = ByteArrays.Rent(Limits.ReceiveBytes + Limits.TlsOverheadBytes);
        var count = socket.Receive(_unread, default);
        _hasEnded = count == 0;
        _unread = _unread[..Math.Max(count, 0)];
        Consume(ref _unread, 0);
        if (IsReadable && _wanted is { } wanted)
        {
            _wanted = null;
            _read.SetResult(Read(wanted.Span));
        }
    }

    /// <summary>Grows the buffer of unsent bytes, so that <c>count</c> more bytes fit.</summary>
    public void Reserve(int count)
    {
        if (_unsent.Offset + _unsent.Count + count > (_unsent.Array?.Length ?? 0))
        {
            var grown = new ArraySegment<byte>(ByteArrays.Rent(_unsent.Count + count), 0, _unsent.Count);
            _unsent.AsSpan().CopyTo(grown);
            Consume(ref _unsent, _unsent.Count);
            _unsent = grown;
        }
    }

    /// <summary>Sends what was written, without waiting.</summary>
    /// <returns>False if the socket is full.</returns>
    public bool TrySend()
    {
        while (!IsEmpty)
        {
            // Clear _unsent during the send, so that the bytes are discarded if the socket throws.
            (_sending[0], _unsent) = (_unsent, default);
            var count = socket.Send(_sending);
            (_sending[0], _unsent) = (default, _sending[0]);
            if (count < 0)
            {
                return false;
            }

            Consume(ref _unsent, count);
        }

        return true;
    }

    public override int Read(Span<byte> buffer)
    {
        if (!IsReadable)
        {
            throw new IOException("the peer interrupted the TLS session");
        }

        var count = Math.Min(buffer.Length, _unread.Count);
        _unread.AsSpan(0, count).CopyTo(buffer);
        Consume(ref _unread, count);
        return count;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (IsReadable)
        {
            return new(Read(buffer.Span));
        }

        if (!IsOpen)
        {
            return ReadHandshakeAsync(buffer);
        }

        _read.Reset();
        _wanted = buffer;
        return new(this, _read.Version);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (!buffer.IsEmpty)
        {
            Reserve(buffer.Length);
            buffer.CopyTo(_unsent.Array.AsSpan(_unsent.Offset + _unsent.Count));
            _unsent = new(_unsent.Array!, _unsent.Offset, _unsent.Count + buffer.Length);
        }

        // The alert of a failed handshake arrives through this synchronous write. Nothing else would send it, so send it now.
        if (!IsOpen)
        {
            _ = TrySend();
        }
    }

    /// <summary>
    /// Only a handshake writes asynchronously. A second handshake (renegotiation) is refused, because senders would have to wait until it
    /// ends.
    /// </summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (IsOpen)
        {
            throw new IOException("the peer began a second TLS handshake");
        }

        Write(buffer.Span);
        for (var retry = new Retry(TimeSpan.FromMilliseconds(Limits.HandshakePauseMilliseconds)); !TrySend(); )
        {
            await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    ) => _read.OnCompleted(continuation, state, token, flags);

    /// <summary>Drops the first bytes. Returns the array to the pool when none are left.</summary>
    private static void Consume(ref ArraySegment<byte> bytes, int count)
    {
        if (count < bytes.Count)
        {
            bytes = bytes[count..];
        }
        else if (bytes.Array is { } array)
        {
            bytes = default;
            ByteArrays.Return(array);
        }
    }

    private async ValueTask<int> ReadHandshakeAsync(Memory<byte> buffer)
    {
        // Always yield before receiving, so that the caller's thread, which may be an accept loop, never does the cryptography for an
        // unauthenticated peer.
        while (!IsReadable)
        {
            await socket.WhenReadableAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Receive();
        }

        return Read(buffer.Span);
    }
}
