using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A transport over a TCP or Unix socket. It has its own receiving thread, or shares a <see cref="Poller"/>. Compared with asynchronous
/// receives, this saves two thread switches per message. A poller is a thread that receives for many sockets with epoll. Where there is
/// none, as outside Linux, a transport without its own thread receives on the thread pool.
/// </summary>
/// <param name="stream">The socket through which the transport sends and receives. The transport owns it.</param>
internal sealed class SocketTransport(StreamSocket stream) : FrameTransport
{
    private ITransportSink? _sink;
    private SocketSender? _sender;
    private bool _isClosing;
    private long _unwanted;

    // The pause that the sink asked for in the last batch; zero for none. The frames left in that batch are handled after the pause.
    private TimeSpan _pause;

    public override string Peer { get; } = stream.Socket.RemoteEndPoint?.ToString() is { Length: > 0 } name ? name : "a Unix socket";

    internal override void Start(ITransportSink sink)
    {
        Invariant.Check(_sink is null);
        (_sink, _sender) = (sink, new SocketSender(stream, sink, Peer));
        stream.Waits = stream.Threads.TryTake(sink.ReceiveThreadsMax);
        var frames = new FrameAssembler(sink.FrameBytesMax, mayRest: !stream.Waits);
        if (stream.Waits)
        {
            sink.Guard.CreateThread("rpc " + Peer, () => ReceiveOnThread(frames)).Start();
        }
        else
        {
            ReceiveShared(frames);
        }
    }

    internal override void Flush() => _sender!.Flush();

    internal override void FlushBurst() => _sender!.FlushBurst();

    internal override void Close()
    {
        if (Interlocked.Exchange(ref _isClosing, true))
        {
            return;
        }

        _sender?.Flush();
        // The shutdown fails if the connection has already ended, as when the peer closed first. The receiver then notices the end by
        // itself. Close the socket only if it has its own receiving thread: a poller gets no event for a closed descriptor.
        if (!stream.TryShutDown() && stream.Waits)
        {
            stream.Socket.Close();
        }
    }

    private void ReceiveShared(FrameAssembler frames)
    {
        if (
            stream.NextPoller() is not { } poller
            || !poller.TryAdd(stream.Socket, _sink!.Guard, () => ReceiveOnPoller(poller, frames), stream.HasMore)
        )
        {
            _ = Task.Run(() => ReceiveOnPoolAsync(frames));
        }
    }

    private void ReceiveOnThread(FrameAssembler frames)
    {
        CloseReason? reason;
        while ((reason = ReceiveBatch(frames)) is null)
        {
            if (_pause.Ticks > 0)
            {
                Thread.Sleep(_pause);
            }
        }

        stream.Threads.Return();
        End(frames, reason);
    }

    private void ReceiveOnPoller(Poller poller, FrameAssembler frames)
    {
        if (ReceiveBatch(frames) is { } reason)
        {
            poller.Remove(stream.Socket);
            End(frames, reason);
        }
        else
        {
            frames.Rest();
            if (_pause.Ticks > 0)
            {
                poller.Remove(stream.Socket);
                _ = ReceiveLaterAsync(frames);
            }
        }
    }

    private async Task ReceiveLaterAsync(FrameAssembler frames)
    {
        // Frames that were already buffered before the pause cause no new event on the socket, so they are handled here.
        while (_pause.Ticks > 0)
        {
            await Task.Delay(_pause).ConfigureAwait(false);
            if (ReceiveBatch(frames) is { } reason)
            {
                End(frames, reason);
                return;
            }

            frames.Rest();
        }

        ReceiveShared(frames);
    }

    private async Task ReceiveOnPoolAsync(FrameAssembler frames)
    {
        var reason = ReceiveBatch(frames);
        while (reason is null)
        {
            frames.Rest();
            try
            {
                if (_pause.Ticks > 0)
                {
                    await Task.Delay(_pause).ConfigureAwait(false);
                }
                else
                {
                    _ = await stream.ReceiveNothingAsync().ConfigureAwait(false);
                }

                reason = ReceiveBatch(frames);
            }
            catch (Exception failure)
            {
                reason = Classify(failure);
            }
        }

        End(frames, reason);
    }

    private void End(FrameAssembler frames, CloseReason reason)
    {
        frames.Drop();
        _sink!.Ended(reason);
        _sender!.Stop(() =>
        {
            stream.Dispose();
            HasStopped();
        });
    }

    /// <summary>Handles the frames from one receive system call, until the sink asks for a pause.</summary>
    /// <returns>Null while the connection is open.</returns>
    private CloseReason? ReceiveBatch(FrameAssembler frames)
    {
        try
        {
            var resumes = _pause.Ticks > 0;
            var count = resumes ? -1 : stream.Receive(frames.Free.Span, frames.Behind.Span);
            if (count < 0 && !resumes)
            {
                return null;
            }

            _sink!.BatchStarts();
            for (count = resumes ? Deliver(frames) : count; count > 0; count = Deliver(frames))
            {
                if (Volatile.Read(ref _isClosing) && (_unwanted += count) > Limits.UnwantedBytesMax)
                {
                    return new CloseReason(CloseKind.Local, "this side closed the connection");
                }

                frames.Filled(count);
            }

            _sink.BatchEnds(frames.PartialBytes);
            return count < 0 ? null
                : frames.IsInsideFrame ? new CloseReason(CloseKind.EndInsideFrame, $"the stream from {Peer} ended inside a frame")
                : new CloseReason(CloseKind.PeerClosed, $"{Peer} closed the connection");
        }
        catch (Exception failure)
        {
            return Classify(failure);
        }
    }

    /// <summary>Hands the whole frames to the sink, and then receives what TLS has already decrypted.</summary>
    /// <returns>The same as <see cref="StreamSocket.Receive"/>. Also negative if the sink asked for a pause.</returns>
    private int Deliver(FrameAssembler frames)
    {
        _pause = TimeSpan.Zero;
        while (frames.TryTake(out var frame))
        {
            _sink!.Received(frame!);
            if ((_pause = _sink.NextPause()).Ticks > 0)
            {
                return -1;
            }
        }

        return stream.HasMore ? stream.Receive(frames.Free.Span, frames.Behind.Span) : -1;
    }

    private CloseReason Classify(Exception failure) =>
        failure is FrameException ? new CloseReason(CloseKind.FrameTooLarge, $"{Peer} sent {failure.Message}")
        : StreamSocket.IsLoss(failure) ? new CloseReason(CloseKind.ReceiveFailed, $"receiving from {Peer} failed: {failure.Message}")
        : CloseReason.Fault(failure);
}
