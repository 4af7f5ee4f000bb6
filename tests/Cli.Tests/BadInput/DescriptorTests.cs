using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>Silent connections, more than a node may have descriptors.</summary>
public sealed class DescriptorTests : IDisposable
{
    private const string Complaint = "too many connections";

    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>With the lower limit, the idle node has little more than its reserve.</summary>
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
