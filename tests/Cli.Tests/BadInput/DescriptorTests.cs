using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>A node gets more silent connections than it may have file descriptors.</summary>
[Long]
public sealed class DescriptorTests : IDisposable
{
    private const string Complaint = "too many connections";

    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_survives_them_at_its_HTTP_port_too()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/usr/bin/prlimit"), "needs prlimit");
        using var node = new WwNode("a", _folder.FullPath) { Launcher = ["prlimit", "--nofile=400"] };
        await node.StartAsync(null, "--http", "http://127.0.0.1:0");
        var silent = new List<TcpClient>();
        while (silent.Count < 400)
        {
            silent.Add(new TcpClient(IPEndPoint.Parse($"127.0.0.{9 + (silent.Count % 8)}:0")));
            await silent[^1].ConnectAsync(IPAddress.Loopback, new Uri(node.Http!).Port);
        }

        using var probe = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.Equal("ok\n", await probe.GetStringAsync(node.Http + "/healthz"));
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", node.Address)).Succeeded();
        silent.ForEach(static client => client.Dispose());
        Assert.Equal(0, await node.StopAsync());
    }

    /// <summary>With a limit of 190, even an idle node has few free descriptors beyond those that it keeps in reserve.</summary>
    [Theory]
    [InlineData(256)]
    [InlineData(190)]
    public async Task A_node_survives_more_silent_connections_than_it_has_free_descriptors(int descriptors)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/usr/bin/prlimit"), "needs prlimit");
        using var node = new WwNode("a", _folder.FullPath) { Launcher = ["prlimit", $"--nofile={descriptors}"] };
        await node.StartAsync();
        var silent = new List<Socket>();
        try
        {
            for (var i = 0; i < descriptors - 100; i++)
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                silent.Add(socket);
                await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, node.Port), TestContext.Current.CancellationToken);
            }

            await node.Log.FirstAsync(static line => line.Contains(Complaint, StringComparison.Ordinal), "a complaint");
            // Real clients get through despite the silent connections.
            Assert.NotNull(await node.StatusAsync());
            Assert.Single(node.Log.ToString().Split('\n'), static line => line.Contains(Complaint, StringComparison.Ordinal));
        }
        finally
        {
            silent.ForEach(static socket => socket.Dispose());
        }

        Assert.NotNull(await node.StatusAsync());
        Assert.Equal(0, await node.StopAsync());
    }
}
