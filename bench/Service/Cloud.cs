using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Bench.Service;

/// <summary>
/// Gives running servers the syncs and the network of a cloud. A routing rule sends all packets for 127.0.0.1 through a device that delays
/// them, so every system gets the same delay without a setting. The HTTP load uses ::1, and is not delayed.
/// </summary>
internal sealed class Cloud(Child link, SlowDisks? disks) : IDisposable
{
    public const string Name = "2 ms syncs, 1 ms round trip";

    private const string Device = "slow0";
    private const string Rule = "pref 10 iif lo to 127.0.0.1 lookup 100";
    private const int Pings = 21;

    private static readonly TimeSpan s_sync = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan s_roundTrip = TimeSpan.FromMilliseconds(1);

    /// <summary>Whether it can be set up. It changes routes, so it needs a network namespace of its own.</summary>
    public static bool IsAvailable => OwnNetwork.IsEntered && CSource.CanCompile && Socket.OSSupportsIPv6 && File.Exists("/dev/net/tun");

    public static async Task<Cloud> StartAsync(string folder, SlowDisks? disks, CancellationToken stop)
    {
        if (!IsAvailable)
        {
            throw new InvalidOperationException("the cloud setting needs a network namespace of its own");
        }

        // The link must not wait for a processor behind the servers.
        var link = new Child("nice", ["-n", "-20", CSource.Compile("slow-link", folder), Device, $"{s_roundTrip.TotalMicroseconds / 2}"]);
        await link.LineAsync(stop);
        await File.WriteAllTextAsync($"/proc/sys/net/ipv4/conf/{Device}/route_localnet", "1", stop);
        await File.WriteAllTextAsync($"/proc/sys/net/ipv4/conf/{Device}/accept_local", "1", stop);
        Ip($"link set {Device} mtu 65535 up");
        Ip($"route add 127.0.0.1 dev {Device} src 127.0.0.1 table 100");

        // The table of local addresses comes first by default, and would hide the rule.
        Ip("rule add pref 20 lookup local");
        Ip("rule del pref 0");
        return new(link, disks);
    }

    /// <summary>Runs something with the delays.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> run)
    {
        Ip($"rule add {Rule}");
        disks?.Set(s_sync);
        try
        {
            return await run();
        }
        finally
        {
            disks?.Set(TimeSpan.Zero);
            Ip($"rule del {Rule}");
        }
    }

    /// <summary>
    /// Measures the median round trip of a connection that was opened before the delays began, as those of the servers are.
    /// </summary>
    /// <exception cref="InvalidDataException">It is too short.</exception>
    public async Task<TimeSpan> MeasureRoundTripAsync(CancellationToken stop)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 5_000 };
        await near.ConnectAsync(listener.LocalEndpoint, stop);
        using var far = await listener.AcceptSocketAsync(stop);
        far.ReceiveTimeout = near.ReceiveTimeout;
        var median = await RunAsync(() =>
            Task.FromResult(Enumerable.Range(0, Pings).Select(_ => Ping(near, far)).Order().ElementAt(Pings / 2))
        );
        return median >= s_roundTrip ? median : throw new InvalidDataException("packets are not delayed");
    }

    public void Dispose() => link.Dispose();

    private static TimeSpan Ping(Socket near, Socket far)
    {
        var one = new byte[1];
        var started = Stopwatch.GetTimestamp();
        near.Send(one);
        far.Receive(one);
        far.Send(one);
        near.Receive(one);
        return Stopwatch.GetElapsedTime(started);
    }

    private static void Ip(string arguments) => Shell.Run("ip", arguments.Split(' '));
}
