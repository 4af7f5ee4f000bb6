using System.Net;
using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Host.Tests.Stories;

/// <summary>Joining a node that answers late, or not at all.</summary>
[Simulated]
public sealed class JoinTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_node_that_is_silent_at_first_is_asked_again()
    {
        const int Silences = 3;
        await using var one = await WetwareNode.StartAsync(Options("1"), cancellationToken: Limit);
        using var busy = new Busy(one, Silences);
        await using var two = await WetwareNode.StartAsync(
            Options("2") with
            {
                Join = [busy.Address],
                DialTimeout = TimeSpan.FromMilliseconds(200),
                JoinTimeout = s_patience,
            },
            cancellationToken: Limit
        );
        Assert.True(busy.Asked > Silences);
        while (true)
        {
            var changed = one.GroupsChanged;
            if (one.Groups[0] is var group && (group.Learners.Contains(two.Groups[0].Node) || group.Voters.Contains(two.Groups[0].Node)))
            {
                break;
            }

            await changed.WaitAsync(s_patience, Limit);
        }
    }

    [Fact]
    [Long]
    public async Task Joining_a_node_that_never_answers_times_out()
    {
        using var silent = new Busy(null, int.MaxValue);
        var options = Options("1") with
        {
            Join = [silent.Address],
            DialTimeout = TimeSpan.FromMilliseconds(50),
            JoinTimeout = TimeSpan.FromSeconds(2),
        };
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => WetwareNode.StartAsync(options, cancellationToken: Limit));
        Assert.StartsWith($"cannot join: {silent.Address} did not answer within ", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith(" of asking, 2 s in all)", failure.Message, StringComparison.Ordinal);
        Assert.True(silent.Asked > 1);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder));
    }

    [Fact]
    public async Task A_closed_address_does_not_shorten_the_wait_for_a_slow_node()
    {
        await using var one = await WetwareNode.StartAsync(Options("1"), cancellationToken: Limit);
        using var busy = new Busy(one, 1);
        await using var two = await WetwareNode.StartAsync(
            Options("2") with
            {
                Join = [busy.Address, "/ip4/127.0.0.1/tcp/1"],
                DialTimeout = TimeSpan.FromMilliseconds(200),
                JoinTimeout = s_patience,
            },
            cancellationToken: Limit
        );
        Assert.True(busy.Asked > 1);
    }

    [Fact]
    [Simulated(isOn: false)]
    public async Task A_node_does_not_join_another_peer_than_the_address_names()
    {
        await using var one = await WetwareNode.StartAsync(Options("1"), cancellationToken: Limit);
        using var other = Core.Identity.PeerKey.Create();
        var address = one.Addresses[0].ToString().Replace(one.Peer.ToString(), other.Peer.ToString(), StringComparison.Ordinal);
        // The Unix socket is a permanent address, at which members may look for the node.
        var options = Options("2") with
        {
            Join = [address],
            Listen = ["/ip4/127.0.0.1/tcp/0", UnixAddress.Of(Path.Combine(_folder, "s"))],
        };
        await Assert.ThrowsAsync<WetwareException>(() => WetwareNode.StartAsync(options, cancellationToken: Limit));
    }

    private WetwareOptions Options(string name) => WetwareOptions.Default with { DataFolder = Path.Combine(_folder, name) };

    /// <summary>Accepts some connections without an answer, and forwards later ones to a node.</summary>
    private sealed class Busy : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly List<Socket> _sockets = [];
        private readonly int _port;
        private readonly int _silences;
        private int _asked;

        public Busy(WetwareNode? behind, int silences)
        {
            _silences = silences;
            _port = behind is null
                ? 0
                : int.Parse(behind.Addresses[0].ToString().Split('/')[4], System.Globalization.CultureInfo.InvariantCulture);
            _listener.Start();
            _ = AcceptAsync();
        }

        public string Address => $"/ip4/127.0.0.1/tcp/{((IPEndPoint)_listener.LocalEndpoint).Port}";

        /// <summary>Connections so far.</summary>
        public int Asked => Volatile.Read(ref _asked);

        public void Dispose()
        {
            _listener.Dispose();
            lock (_sockets)
            {
                _sockets.ForEach(socket => socket.Dispose());
            }
        }

        private static async Task PipeAsync(Socket from, Socket to)
        {
            var buffer = new byte[16 << 10];
            try
            {
                while (await from.ReceiveAsync(buffer) is > 0 and var length)
                {
                    await to.SendAsync(buffer.AsMemory(0, length));
                }

                to.Shutdown(SocketShutdown.Send);
            }
            catch (Exception end) when (end is SocketException or ObjectDisposedException)
            {
                from.Dispose();
                to.Dispose();
            }
        }

        private async Task AcceptAsync()
        {
            try
            {
                while (true)
                {
                    var socket = Keep(await _listener.AcceptSocketAsync());
                    if (Interlocked.Increment(ref _asked) > _silences)
                    {
                        var node = Keep(new Socket(SocketType.Stream, ProtocolType.Tcp));
                        await node.ConnectAsync(IPAddress.Loopback, _port);
                        _ = PipeAsync(socket, node);
                        _ = PipeAsync(node, socket);
                    }
                }
            }
            catch (Exception end) when (end is SocketException or ObjectDisposedException)
            {
                // The test is over.
            }
        }

        private Socket Keep(Socket socket)
        {
            lock (_sockets)
            {
                _sockets.Add(socket);
            }

            return socket;
        }
    }
}
