using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>
/// The sending half of a <see cref="SocketTransport"/>. The thread that calls <c>Flush</c> writes to the socket itself, unless another is
/// doing so. If the socket is full, an extra thread sends the rest, so callers never wait for the peer to read. Safe for concurrent use.
/// </summary>
internal sealed class SocketSender(StreamSocket stream, ITransportSink sink, string peer) : IWorkItem
{
    private readonly SendBatch _batch = new();
    private readonly object _wake = new();
    private Action? _stopped;
    private bool _hasWriter;
    private bool _isHandedOver;
    private bool _isSending;
    private bool _isQueued;
    private long _burstStarted;

    Guard IWorkItem.Guard => sink.Guard;

    /// <summary>Sends the waiting messages, or leaves them to the thread that is sending.</summary>
    public void Flush()
    {
        // One thread sends at a time. Others leave their messages to it, and it checks for them before it stops.
        while (sink.HasOutgoing && !Interlocked.Exchange(ref _isSending, true))
        {
            if (!Pump())
            {
                WakeWriter();
                return;
            }

            Interlocked.Exchange(ref _isSending, false);
        }
    }

    /// <summary>Sends the first message of a burst at once. Leaves the others to the thread pool, which writes them together.</summary>
    public void FlushBurst()
    {
        if (Stopwatch.GetElapsedTime(Volatile.Read(ref _burstStarted)).TotalMicroseconds > Limits.BurstMicroseconds)
        {
            Flush();
            Volatile.Write(ref _burstStarted, Stopwatch.GetTimestamp());
        }
        else if (!Interlocked.Exchange(ref _isQueued, true))
        {
            Guard.Queue(this);
        }
    }

    /// <summary>Ends the extra sending thread, and then runs the callback. The socket must have been shut down before.</summary>
    public void Stop(Action stopped)
    {
        lock (_wake)
        {
            if (_hasWriter)
            {
                _stopped = stopped;
                Monitor.Pulse(_wake);
                return;
            }
        }

        stopped();
    }

    void IWorkItem.Run()
    {
        Invariant.Check(Interlocked.Exchange(ref _isQueued, false));
        Flush();
    }

    /// <summary>Writes until no message is left.</summary>
    /// <returns>False if the socket is full.</returns>
    private bool Pump()
    {
        while (true)
        {
            _batch.Refill(sink);
            try
            {
                if (!stream.TryFlush())
                {
                    return false;
                }

                if (_batch.IsEmpty)
                {
                    if (!stream.Waits)
                    {
                        _batch.Rest();
                    }

                    return true;
                }

                var written = stream.Send(_batch.Buffers);
                if (written < 0)
                {
                    return false;
                }

                _batch.Written(written, sink);
            }
            catch (Exception failure) when (StreamSocket.IsLoss(failure))
            {
                _batch.Drop(sink);
                Report(failure);
            }
        }
    }

    // Reports the failure from the thread pool. Ending the connection needs a lock that the sending thread may be holding.
    private void Report(Exception failure) =>
        sink.Guard.Queue(sink.Ended, new CloseReason(CloseKind.SendFailed, $"sending to {peer} failed: {failure.Message}"));

    private void WakeWriter()
    {
        lock (_wake)
        {
            _isHandedOver = true;
            Monitor.Pulse(_wake);
            if (!_hasWriter)
            {
                _hasWriter = true;
                sink.Guard.CreateThread("rpc send " + peer, WriteWhenRoom).UnsafeStart();
            }
        }
    }

    // The body of the extra sending thread. It stays the only sender until the socket has accepted everything. After a shutdown, writes
    // fail instead of waiting.
    private void WriteWhenRoom()
    {
        while (TryTakeOver())
        {
            while (!Pump())
            {
                try
                {
                    stream.WaitForRoom();
                }
                catch (Exception failure) when (StreamSocket.IsLoss(failure))
                {
                    Report(failure);
                }
            }

            Interlocked.Exchange(ref _isSending, false);
            Flush();
        }

        Interlocked.Exchange(ref _stopped, null)?.Invoke();
    }

    private bool TryTakeOver()
    {
        lock (_wake)
        {
            if (!_isHandedOver && _stopped is null)
            {
                Monitor.Wait(_wake, Limits.SendThreadIdleMilliseconds);
            }

            (_hasWriter, _isHandedOver) = (_isHandedOver, false);
            return _hasWriter;
        }
    }
}
