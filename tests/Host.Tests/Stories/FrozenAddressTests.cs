using System.Net;
using System.Net.Sockets;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Tests.Stories;

/// <summary>A client has the address of a node that is frozen: it accepts connections and never answers.</summary>
[Simulated]
public sealed class FrozenAddressTests
{
    [Fact]
    [Long]
    public async Task A_client_connects_to_the_next_address_long_before_its_timeout()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await using var cluster = await ClusterSteps.MeetAsync(1);
        string[] addresses = [$"/ip4/127.0.0.1/tcp/{((IPEndPoint)frozen.LocalEndpoint).Port}", cluster.Nodes[0].Addresses[0].ToString()];
        var options = WetwareClientOptions.Default with { Timeout = TimeSpan.FromMinutes(10) };
        await using var client = await WetwareClient
            .ConnectAsync(addresses, options, TestContext.Current.CancellationToken)
            .WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.Equal(addresses[1], client.Address.ToString());
    }

    [Fact]
    public async Task Without_any_node_the_client_tells_why()
    {
        using var closed = new TcpListener(IPAddress.Loopback, 0);
        closed.Start();
        var port = ((IPEndPoint)closed.LocalEndpoint).Port;
        closed.Stop();
        var failure = await Assert.ThrowsAsync<WetwareException>(() =>
            WetwareClient.ConnectAsync([$"/ip4/127.0.0.1/tcp/{port}"], WetwareClientOptions.Default, TestContext.Current.CancellationToken)
        );
        Assert.Contains($"{port}", failure.Message, StringComparison.Ordinal);
    }
}
