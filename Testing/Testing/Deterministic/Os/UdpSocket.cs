using System.Net.Sockets;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>A datagram socket. Datagrams can be lost, repeated and reordered.</summary>
internal sealed class UdpSocket(OsProcess process, bool isV6) : OsSocket(process, isV6)
{
    private const int QueuedMax = 256;
    private const double MishapChance = 0.005;

    private readonly Queue<(byte[] Bytes, Endpoint From)> _received = [];
    private bool _isShutDown;

    public override bool CanRead => _received.Count > 0 || _isShutDown;

    public override bool CanWrite => true;

    public override int AvailableBytes => _received.TryPeek(out var next) ? next.Bytes.Length : 0;

    public override Errno Connect(Endpoint to)
    {
        Remote = to;
        return Errno.None;
    }

    public override Errno Send(ReadOnlySpan<byte> bytes, Endpoint? to, out int count)
    {
        count = bytes.Length;
        if ((to ?? Remote) is not { } target || Route(target) is not { } computer)
        {
            return Errno.Unreachable;
        }

        if (Local.Port == 0)
        {
            Bind(default);
        }

        var datagram = (Bytes: bytes.ToArray(), From: SourceFor(target));
        var copies = Kernel.Random.Chance(MishapChance) ? 2 * (int)Kernel.Random.Below(2) : 1;
        for (var copy = 0; copy < copies; copy++)
        {
            Kernel.After(Kernel.Network.NextLatency(Computer, computer), Deliver);
        }

        return Errno.None;

        void Deliver()
        {
            var receiver = computer.Bound.OfType<UdpSocket>().FirstOrDefault(socket => socket.Serves(target));
            if (
                receiver is { _received.Count: < QueuedMax }
                && Kernel.Network.Passes(Computer, computer)
                && Kernel.Network.Fits(Computer, computer, datagram.Bytes.Length)
            )
            {
                receiver._received.Enqueue(datagram);
                receiver.RaiseEvent();
            }
        }
    }

    public override Errno Receive(Span<byte> room, bool peeks, out int count, out Endpoint from)
    {
        _ = peeks ? _received.TryPeek(out var datagram) : _received.TryDequeue(out datagram);
        count = Math.Min(room.Length, datagram.Bytes.AsSpan().Length);
        datagram.Bytes.AsSpan(0, count).CopyTo(room);
        from = datagram.From;
        return Errno.None;
    }

    public override Errno Shutdown(SocketShutdown directions)
    {
        _isShutDown = true;
        return Errno.None;
    }
}
