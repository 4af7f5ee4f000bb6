using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>A transport over System.IO.Pipelines: a stream such as TLS, or two pipes in memory.</summary>
/// <param name="pipe">The input and the output. The transport owns both.</param>
/// <param name="peer">The name of the peer, for logs and error messages.</param>
/// <param name="isStream">Whether completing the output writes the remaining bytes, and so may block for ever.</param>
internal sealed class PipeTransport(IDuplexPipe pipe, string peer, bool isStream) : FrameTransport
{
    private Task _pumping = Task.CompletedTask;
    private Task _closingOutput = Task.CompletedTask;
    private List<FramedMessage> _batch = [with(64)];
    private ITransportSink? _sink;
    private int _sending;
    private int _closing;
    private bool _hasFailedToSend;

    public override string Peer => peer;

    /// <summary>Starts or answers a closing handshake, after which the peer ends the input. Null if the stream has none.</summary>
    public Func<CancellationToken, Task>? CloseOutputAsync { get; init; }

    internal override void Start(ITransportSink sink)
    {
        Invariant.Check(_sink is null);
        _sink = sink;
        _ = Task.Run(ReceiveAsync);
    }

    internal override void Flush()
    {
        if (_sink!.HasOutgoing && Interlocked.CompareExchange(ref _sending, 1, 0) == 0)
        {
            Volatile.Write(ref _pumping, PumpAsync());
        }
    }

    internal override void Close()
    {
        if (Interlocked.Exchange(ref _closing, 1) == 0)
        {
            Flush();
            if (CloseOutputAsync is null)
            {
                pipe.Input.CancelPendingRead();
            }
            else
            {
                Volatile.Write(ref _closingOutput, ShakeHandsAsync(CloseOutputAsync));
            }
        }
    }

    // Canceling a read would abort the stream. So the read is canceled only if the peer does not answer the closing handshake in time.
    private async Task ShakeHandsAsync(Func<CancellationToken, Task> closeOutput)
    {
        _ = CancelReadLaterAsync();
        using var limit = new CancellationTokenSource(Limits.ClosingHandshakeMilliseconds);
        await Volatile.Read(ref _pumping).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await closeOutput(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task CancelReadLaterAsync()
        {
            await Task.Delay(Limits.ClosingHandshakeMilliseconds).ConfigureAwait(false);
            pipe.Input.CancelPendingRead();
        }
    }

    private async Task ReceiveAsync()
    {
        var frames = new FrameAssembler(_sink!.FrameBytesMax, mayRest: true);
        CloseReason reason;
        try
        {
            reason = await ReceiveAllAsync(frames).ConfigureAwait(false);
        }
        catch (FrameException refused)
        {
            reason = new CloseReason(CloseKind.FrameTooLarge, $"{peer} sent {refused.Message}");
        }
        catch (IOException failure)
        {
            reason = new CloseReason(CloseKind.ReceiveFailed, $"receiving from {peer} failed: {failure.Message}");
        }
        catch (Exception fault)
        {
            reason = CloseReason.Fault(fault);
        }

        frames.Drop();
        try
        {
            _sink.Ended(reason);
            await StopAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The connection has ended and reported its reason. An error while closing the stream changes nothing.
        }
        finally
        {
            HasStopped();
        }
    }

    private async Task<CloseReason> ReceiveAllAsync(FrameAssembler frames)
    {
        while (true)
        {
            var reading = ReadAsync();
            if (!reading.IsCompleted)
            {
                frames.Rest();
            }

            var result = await reading.ConfigureAwait(false);
            if (result.IsCanceled)
            {
                return new CloseReason(CloseKind.Local, "this side closed the connection");
            }

            var buffer = result.Buffer;
            if (!buffer.IsEmpty)
            {
                _sink!.BatchStarts();
                while (!buffer.IsEmpty)
                {
                    var room = frames.Free;
                    var count = (int)Math.Min(room.Length, buffer.Length);
                    buffer.Slice(0, count).CopyTo(room.Span);
                    buffer = buffer.Slice(count);
                    frames.Filled(count);
                    while (frames.TryTake(out var frame))
                    {
                        _sink.Received(frame!);
                    }
                }

                _sink.BatchEnds(frames.PartialBytes);
            }

            pipe.Input.AdvanceTo(buffer.End);
            if (result.IsCompleted)
            {
                return frames.IsInsideFrame
                    ? new CloseReason(CloseKind.EndInsideFrame, $"the stream from {peer} ended inside a frame")
                    : new CloseReason(CloseKind.PeerClosed, $"{peer} closed the connection");
            }
        }
    }

    // Streams throw exceptions of many types (TLS alone has three). All of them mean that the connection is lost.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadAsync()
    {
        try
        {
            return await pipe.Input.ReadAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FlushResult> FlushAsync()
    {
        try
        {
            return await pipe.Output.FlushAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    private async Task PumpAsync()
    {
        try
        {
            do
            {
                while (_sink!.HasOutgoing)
                {
                    await WriteAsync().ConfigureAwait(false);
                }

                Interlocked.Exchange(ref _sending, 0);
            } while (_sink.HasOutgoing && Interlocked.CompareExchange(ref _sending, 1, 0) == 0);
        }
        catch (IOException failure)
        {
            // _sending stays set, so that no other thread tries to send on the failed stream.
            Volatile.Write(ref _hasFailedToSend, true);
            _sink!.Ended(new CloseReason(CloseKind.SendFailed, $"sending to {peer} failed: {failure.Message}"));
        }
        catch (Exception fault)
        {
            Volatile.Write(ref _hasFailedToSend, true);
            _sink!.Ended(CloseReason.Fault(fault));
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask WriteAsync()
    {
        _batch = _sink!.TakeOutgoing(_batch);
        long bytes = 0;
        foreach (var message in _batch)
        {
            bytes += message.HeapBytes;
            Write(message);
            message.Release();
        }

        _batch.Clear();
        var flushed = await FlushAsync().ConfigureAwait(false);
        _sink.Written(bytes);
        if (flushed.IsCompleted || flushed.IsCanceled)
        {
            throw new IOException("the peer no longer reads");
        }
    }

    private void Write(FramedMessage message)
    {
        var header = FramedMessage.HeaderBytes(message.SegmentCount);
        message.WriteHeader(pipe.Output.GetSpan(header)[..header]);
        pipe.Output.Advance(header);
        for (var i = 0; i < message.SegmentCount; i++)
        {
            pipe.Output.Write(message.SegmentBytes(i));
        }
    }

    private async Task StopAsync()
    {
        await Volatile.Read(ref _closingOutput).ConfigureAwait(false);
        pipe.Output.CancelPendingFlush();
        await TakeRightToSendAsync().ConfigureAwait(false);
        await pipe.Input.CompleteAsync().ConfigureAwait(false);
        var lost = _hasFailedToSend && isStream ? new IOException("the connection was lost") : null;
        await pipe.Output.CompleteAsync(lost).ConfigureAwait(false);
    }

    // Only the thread that has set _sending may complete the output. Nothing can be sent afterwards.
    private async Task TakeRightToSendAsync()
    {
        do
        {
            await Volatile.Read(ref _pumping).ConfigureAwait(false);
            if (Interlocked.CompareExchange(ref _sending, 1, 0) == 0)
            {
                return;
            }

            await Task.Yield();
        } while (!Volatile.Read(ref _hasFailedToSend));
    }
}
