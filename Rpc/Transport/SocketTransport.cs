using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A transport over a TCP or Unix socket. It has its own receiving thread, or shares a <see cref="Poller"/>. Each thread sends its own
/// messages. Sends do not block: if the socket is full, a second thread sends the rest, so callers never wait for the peer to read.
/// Compared with asynchronous receives, this saves two thread switches per message (docs/decisions/0121).
/// </summary>
internal sealed class SocketTransport : FrameTransport
{
    // The receiving threads of sockets that could share one.
    private static int s_threads;

    private readonly Socket _socket;
    private readonly StreamSocket _stream;
    private readonly SendBatch _batch = new();
    private readonly object _wake = new();
    private ITransportSink? _sink;
    private Thread? _writer;
    private int _sending;
    private bool _handedOver;
    private int _closing;
    private int _threads;
    private long _unwanted;

    /// <param name="socket">The socket, on which <paramref name="stream"/> is based.</param>
    /// <param name="stream">Sends and receives; owned.</param>
    public SocketTransport(Socket socket, StreamSocket stream)
    {
        (_socket, _stream) = (socket, stream);
        Peer = socket.RemoteEndPoint?.ToString() is { Length: > 0 } name ? name : "a Unix socket";
    }

    public override string Peer { get; }

    private bool IsPolled => _stream is LinuxSocket { IsPolled: true };

    internal override void Start(ITransportSink sink)
    {
        Invariant.Check(_sink is null);
        _sink = sink;
        _threads = 1;
        if (_stream is LinuxSocket plain)
        {
            if (Volatile.Read(ref s_threads) >= sink.ReceiveThreadsMax && TryShareThread(plain))
            {
                return;
            }

            Interlocked.Increment(ref s_threads);
        }

        new Thread(Receive) { IsBackground = true, Name = "rpc " + Peer }.Start();
    }

    internal override void Flush()
    {
        // One thread sends at a time. Others leave their messages to it, and it checks for them before it stops.
        while (_sink!.HasOutgoing && Interlocked.CompareExchange(ref _sending, 1, 0) == 0)
        {
            if (!Pump())
            {
                WakeWriter();
                return;
            }

            Interlocked.Exchange(ref _sending, 0);
        }
    }

    internal override void Close()
    {
        if (Interlocked.Exchange(ref _closing, 1) != 0)
        {
            return;
        }

        Flush();
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            // The peer closed the connection first. The loop notices the end, or has already noticed it and released the socket.
            // A poller would not hear of a closed descriptor.
            if (!IsPolled)
            {
                _socket.Close();
            }
        }

        lock (_wake)
        {
            Monitor.Pulse(_wake);
        }
    }

    private static bool IsLoss(Exception failure) => failure is SocketException or ObjectDisposedException or IOException;

    private void Receive()
    {
        var frames = new FrameAssembler(_sink!.FrameBytesMax);
        CloseReason? reason;
        do
        {
            reason = ReceiveBatch(frames);
        } while (reason is null);

        if (_stream is LinuxSocket)
        {
            Invariant.Check(Interlocked.Decrement(ref s_threads) >= 0);
        }

        End(frames, reason);
    }

    private bool TryShareThread(LinuxSocket plain)
    {
        var frames = new FrameAssembler(_sink!.FrameBytesMax, mayRest: true);
        var poller = Poller.Next();
        plain.IsPolled = true;
        return plain.IsPolled = poller is not null && poller.TryAdd(_socket, Ready);

        void Ready()
        {
            if (ReceiveBatch(frames) is { } reason)
            {
                poller.Remove(_socket);
                End(frames, reason);
            }
            else
            {
                frames.Rest();
            }
        }
    }

    private void End(FrameAssembler frames, CloseReason reason)
    {
        frames.Drop();
        _sink!.Ended(reason);
        ThreadEnds();
    }

    /// <returns>Null while the connection is open.</returns>
    private CloseReason? ReceiveBatch(FrameAssembler frames)
    {
        try
        {
            var count = _stream.Receive(frames.Free.Span, frames.Behind.Span);
            if (count < 0)
            {
                return null;
            }

            if (count == 0)
            {
                return frames.IsInsideFrame
                    ? new CloseReason(CloseKind.EndInsideFrame, $"the stream from {Peer} ended inside a frame")
                    : new CloseReason(CloseKind.PeerClosed, $"{Peer} closed the connection");
            }

            if (Volatile.Read(ref _closing) != 0 && (_unwanted += count) > Limits.UnwantedBytesMax)
            {
                return new CloseReason(CloseKind.Local, "this side closed the connection");
            }

            frames.Filled(count);
            _sink!.BatchStarts();
            while (frames.TryTake(out var frame))
            {
                _sink.Received(frame!);
            }

            _sink.BatchEnds(frames.PartialBytes);
            return null;
        }
        catch (FrameException refused)
        {
            return new CloseReason(CloseKind.FrameTooLarge, $"{Peer} sent {refused.Message}");
        }
        catch (Exception failure) when (IsLoss(failure))
        {
            return new CloseReason(CloseKind.ReceiveFailed, $"receiving from {Peer} failed: {failure.Message}");
        }
        catch (Exception fault)
        {
            return CloseReason.Fault(fault);
        }
    }

    /// <summary>Writes until no message is left.</summary>
    /// <returns>False if the socket is full.</returns>
    private bool Pump()
    {
        while (true)
        {
            _batch.Refill(_sink!);
            try
            {
                if (!_stream.TryFlush())
                {
                    return false;
                }

                if (_batch.IsEmpty)
                {
                    if (IsPolled)
                    {
                        _batch.Rest();
                    }

                    return true;
                }

                var written = _stream.Send(_batch.Buffers);
                if (written < 0)
                {
                    return false;
                }

                _batch.Written(written, _sink!);
            }
            catch (Exception failure) when (IsLoss(failure))
            {
                _batch.Drop(_sink!);
                FailedToSend(failure);
            }
        }
    }

    private void FailedToSend(Exception failure)
    {
        if (Volatile.Read(ref _closing) == 0)
        {
            // Reported on a thread of the pool, because the sender may be inside a call that holds a lock that ending the connection
            // needs.
            var reason = new CloseReason(CloseKind.SendFailed, $"sending to {Peer} failed: {failure.Message}");
            ThreadPool.UnsafeQueueUserWorkItem(
                static state => state.Sink.Ended(state.Reason),
                (Sink: _sink!, Reason: reason),
                preferLocal: false
            );
        }
    }

    private void WakeWriter()
    {
        if (_writer is null)
        {
            Interlocked.Increment(ref _threads);
            _writer = new Thread(WriteWhenRoom) { IsBackground = true, Name = "rpc send " + Peer };
            _writer.Start();
        }

        lock (_wake)
        {
            _handedOver = true;
            Monitor.Pulse(_wake);
        }
    }

    // This thread owns the right to send until the socket has accepted everything.
    private void WriteWhenRoom()
    {
        while (true)
        {
            bool handedOver;
            lock (_wake)
            {
                while (!_handedOver && Volatile.Read(ref _closing) == 0)
                {
                    Monitor.Wait(_wake);
                }

                handedOver = _handedOver;
                _handedOver = false;
            }

            if (!handedOver)
            {
                ThreadEnds();
                return;
            }

            WriteRest();
        }
    }

    private void WriteRest()
    {
        while (!Pump())
        {
            if (Volatile.Read(ref _closing) == 1)
            {
                _batch.Drop(_sink!);
                continue;
            }

            WaitForRoom();
        }

        Interlocked.Exchange(ref _sending, 0);
        Flush();
    }

    private void WaitForRoom()
    {
        try
        {
            _stream.WaitForRoom();
        }
        catch (Exception failure) when (IsLoss(failure))
        {
            // The next write meets the same error and reports it.
            Invariant.Check(failure is not null);
        }
    }

    private void ThreadEnds()
    {
        if (Interlocked.Decrement(ref _threads) == 0)
        {
            _stream.Dispose();
            HasStopped();
        }
    }
}
