using System.Net.Sockets;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// A simulated TCP socket: a listener, or one end of a connection. Segments arrive in order. While the link is cut they are sent again with
/// exponential backoff, until the connection times out. A host that no longer knows the connection resets it.
/// </summary>
internal sealed class TcpSocket(OsProcess process, bool isV6) : OsSocket(process, isV6)
{
    /// <summary>The most bytes that the peer may have left unread before sending blocks.</summary>
    private const int WindowBytes = 256 << 10;

    // Linux: tcp_syn_retries, tcp_retries2, TCP_RTO_MIN and TCP_RTO_MAX.
    private const int ConnectRetriesMax = 6;
    private const int RetriesMax = 15;
    private const int RetryMillisecondsMin = 200;
    private const int RetryMillisecondsMax = 120_000;

    private readonly Queue<Segment> _sent = [];
    private readonly Queue<byte[]> _received = [];
    private TcpSocket? _peer;
    private int _readOffset;
    private int _unreadBytes;
    private int _retries;
    private int _lostProbes;
    private bool _hasEnd;
    private bool _hasSentEnd;
    private bool _isClosed;

    /// <summary>The connections that wait to be accepted; null unless it listens.</summary>
    public Queue<TcpSocket>? Backlog { get; set; }

    public Errno Error { get; private set; }

    /// <summary>Whether a close resets the connection.</summary>
    public bool ClosesAbruptly { get; set; }

    public override bool CanRead => _received.Count > 0 || _hasEnd || Error != Errno.None || Backlog is { Count: > 0 };

    public override bool CanWrite => Error != Errno.None || _hasSentEnd || (_peer is not null && _unreadBytes < WindowBytes);

    public override int AvailableBytes => _received.Sum(static bytes => bytes.Length) - _readOffset;

    public override Errno Connect(Endpoint to)
    {
        if (Route(to) is not { } server)
        {
            return Errno.Unreachable;
        }

        Local = SourceFor(to);
        Remote = to;
        Kernel.After(2 * Kernel.Network.NextLatency(Computer, server), () => Handshake(server, to, retries: 0));
        return Errno.InProgress;
    }

    public override Errno Send(ReadOnlySpan<byte> bytes, Endpoint? to, out int count)
    {
        count = 0;
        if (Error != Errno.None || _hasSentEnd || _peer is null)
        {
            return Errno.BrokenPipe;
        }

        count = Math.Min(bytes.Length, WindowBytes - _unreadBytes);
        _unreadBytes += count;
        Kernel.Runtime.Http.OnSent(Process.Computer, _peer.Process.Computer, bytes[..count]);
        var first = count > 1 && Kernel.Random.Chance(0.02) ? (int)Kernel.Random.Below((ulong)count) : 0;
        if (first > 0)
        {
            Transmit(SegmentKind.Data, bytes[..first]);
        }

        if (count > 0)
        {
            Transmit(SegmentKind.Data, bytes[first..count]);
            Process.Computer.Counts += new IoCounts(BytesSent: count, Sends: 1);
        }

        return count == 0 && !bytes.IsEmpty ? Errno.Again : Errno.None;
    }

    public override Errno Receive(Span<byte> room, bool peeks, out int count, out Endpoint from)
    {
        from = Remote.GetValueOrDefault();
        count = 0;
        while (count < room.Length && _received.TryPeek(out var bytes))
        {
            var part = bytes.AsSpan(_readOffset, Math.Min(bytes.Length - _readOffset, room.Length - count));
            part.CopyTo(room[count..]);
            count += part.Length;
            if (peeks)
            {
                break;
            }

            _peer!.OpenWindow(part.Length);
            _readOffset = (_readOffset + part.Length) % bytes.Length;
            if (_readOffset == 0)
            {
                _received.Dequeue();
            }
        }

        return count > 0 || _hasEnd ? Errno.None : Error;
    }

    public override Errno Shutdown(SocketShutdown directions)
    {
        if (_peer is null || Error != Errno.None)
        {
            return Errno.NotConnected;
        }

        _hasEnd |= directions != SocketShutdown.Send;
        if (directions != SocketShutdown.Receive && !_hasSentEnd)
        {
            _hasSentEnd = true;
            Transmit(SegmentKind.End);
        }

        RaiseEvent();
        return Errno.None;
    }

    /// <summary>Breaks the connection at both ends.</summary>
    public void Reset()
    {
        Fail(Errno.Reset);
        Transmit(SegmentKind.Reset);
    }

    public override void Close()
    {
        base.Close();
        _isClosed = true;
        Kernel.Network.Connections.Remove(this);
        while (Backlog?.TryDequeue(out var waiting) == true)
        {
            waiting.Close();
        }

        if (ClosesAbruptly || _received.Count > 0)
        {
            Reset();
        }
        else
        {
            Shutdown(SocketShutdown.Both);
        }
    }

    private bool Reaches(Computer other) => Kernel.Network.Passes(Computer, other) && Kernel.Network.Passes(other, Computer);

    private int TcpOption(SocketOptionName name, int usual) => Options.GetValueOrDefault((SocketOptionLevel.Tcp, name), usual);

    private void Handshake(Computer server, Endpoint to, int retries)
    {
        if (_isClosed || Error != Errno.None)
        {
            return;
        }

        if (!Reaches(server))
        {
            Kernel.After(
                TimeSpan.FromSeconds(1 << retries),
                retries < ConnectRetriesMax ? () => Handshake(server, to, retries + 1) : () => Fail(Errno.TimedOut)
            );
        }
        else if (server.Bound.Find(socket => socket.Serves(to) && socket is TcpSocket { Backlog: not null }) is TcpSocket listener)
        {
            var accepted = new TcpSocket(listener.Process, listener.IsV6) { Local = to, Remote = Local };
            accepted.Establish(this);
            Establish(accepted);
            listener.Backlog!.Enqueue(accepted);
            listener.RaiseEvent();
            Kernel.Network.Refusals.OnAccepted(to);
        }
        else
        {
            Kernel.Network.Refusals.OnRefused(server, to);
            Fail(Errno.Refused);
        }
    }

    private void Establish(TcpSocket peer)
    {
        _peer = peer;
        Kernel.Network.Connections.Add(this);
        Kernel.After(TimeSpan.FromSeconds(5), KeepAlive);
        RaiseEvent();
    }

    /// <summary>Simulates TCP keep-alive. As on Linux, a connection with segments in flight sends no probes.</summary>
    private void KeepAlive()
    {
        if (_isClosed || Error != Errno.None || Options.GetValueOrDefault((SocketOptionLevel.Socket, SocketOptionName.KeepAlive)) == 0)
        {
            return;
        }

        var isReached = Reaches(_peer!.Computer);
        _lostProbes = isReached || _sent.Count > 0 ? 0 : _lostProbes + 1;
        if (isReached ? _peer._isClosed && _peer._sent.Count == 0 : _lostProbes > TcpOption(SocketOptionName.TcpKeepAliveRetryCount, 9))
        {
            Fail(isReached ? Errno.Reset : Errno.TimedOut);
        }

        var seconds =
            _lostProbes == 0 ? TcpOption(SocketOptionName.TcpKeepAliveTime, 7_200) : TcpOption(SocketOptionName.TcpKeepAliveInterval, 75);
        Kernel.After(TimeSpan.FromSeconds(seconds), KeepAlive);
    }

    private void Fail(Errno error)
    {
        Error = Error == Errno.None ? error : Error;
        RaiseEvent();
    }

    private void OpenWindow(int bytes)
    {
        if (_unreadBytes == WindowBytes)
        {
            RaiseEvent();
        }

        _unreadBytes -= bytes;
    }

    private void Transmit(SegmentKind kind, ReadOnlySpan<byte> bytes = default)
    {
        if (_peer is null || !Computer.HasPower)
        {
            return;
        }

        var latency = Kernel.Network.NextLatency(Computer, _peer.Computer);
        _sent.Enqueue(new(kind, bytes.ToArray(), Kernel.Now + latency));
        if (_sent.Count == 1)
        {
            Kernel.After(latency, Deliver);
        }
    }

    private void Deliver()
    {
        if (!Kernel.Network.Passes(Computer, _peer!.Computer))
        {
            Retry();
            return;
        }

        while (_sent.TryPeek(out var segment))
        {
            if (!Kernel.Network.Fits(Computer, _peer.Computer, segment.Bytes.Length))
            {
                Retry();
                return;
            }

            _retries = 0;
            if (segment.Due > Kernel.Now)
            {
                Kernel.After(segment.Due - Kernel.Now, Deliver);
                return;
            }

            _peer.Arrive(_sent.Dequeue());
        }
    }

    private void Retry()
    {
        if (_retries < RetriesMax && Computer.HasPower)
        {
            Kernel.After(TimeSpan.FromMilliseconds(Math.Min(RetryMillisecondsMax, RetryMillisecondsMin << _retries++)), Deliver);
        }
        else
        {
            _sent.Clear();
            Fail(Errno.TimedOut);
        }
    }

    private void Arrive(Segment segment)
    {
        switch (segment.Kind)
        {
            case SegmentKind.Reset:
                Fail(Errno.Reset);
                break;
            case SegmentKind.End:
                _hasEnd |= Error == Errno.None;
                break;
            case SegmentKind.Data when _isClosed || Error != Errno.None || (_hasEnd && _hasSentEnd):
                Reset();
                break;
            default:
                _received.Enqueue(segment.Bytes);
                break;
        }

        RaiseEvent();
    }

    private enum SegmentKind
    {
        Data,
        End,
        Reset,
    }

    private readonly record struct Segment(SegmentKind Kind, byte[] Bytes, TimeSpan Due);
}
