using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Bench.Rpc;

/// <summary>
/// Measures bare .NET sockets and <c>SslStream</c> without RPC, with a blocking thread at each end. Their speed is the upper limit for RPC
/// pings and for streams over TLS.
/// </summary>
internal static class BareSockets
{
    // The sizes of the RPC frames of a ping and of its answer.
    private const int CallBytes = 120;
    private const int ReturnBytes = 80;

    public static Report Ping(int count)
    {
        using var near = Connect(out var accepted);
        using var far = accepted;
        var (call, answer, received) = (new byte[CallBytes], new byte[ReturnBytes], new byte[CallBytes]);
        var elapsed = Time(
            count,
            () => Invariant.Check(near.Send(call) == CallBytes && near.Receive(answer) == ReturnBytes),
            () => Invariant.Check(far.Receive(received) == CallBytes && far.Send(received.AsSpan(0, ReturnBytes)) == ReturnBytes)
        );
        return new Report(count, elapsed, [], 0);
    }

    public static Report StreamTls(int size, int count)
    {
        using var key = PeerKey.Create();
        using var certificate = PeerCertificate.Create(key, DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddDays(1));
        using var near = new SslStream(new NetworkStream(Connect(out var accepted), ownsSocket: true), false, (_, shown, _, _) =>
            certificate.Equals(shown)
        );
        using var far = new SslStream(new NetworkStream(accepted, ownsSocket: true));
        Time(1, () => near.AuthenticateAsClient(""), () => far.AuthenticateAsServer(certificate));
        var (sent, received) = (new byte[size], new byte[size]);
        return new Report(count, Time(count, () => near.Write(sent), () => far.ReadExactly(received)), [], (long)size * count);
    }

    private static TimeSpan Time(int count, Action near, Action far)
    {
        var (other, started) = (new Thread(() => Repeat(far)), Stopwatch.GetTimestamp());
        other.Start();
        Repeat(near);
        other.Join();
        return Stopwatch.GetElapsedTime(started);

        void Repeat(Action step)
        {
            for (var i = 0; i < count; i++)
            {
                step();
            }
        }
    }

    private static Socket Connect(out Socket accepted)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.Connect(listener.LocalEndpoint);
        accepted = listener.AcceptSocket();
        accepted.NoDelay = true;
        return near;
    }
}
