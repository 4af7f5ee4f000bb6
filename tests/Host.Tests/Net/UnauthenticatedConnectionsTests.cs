using System.Net;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Tests.Net;

/// <summary>Floods of connections that never log in.</summary>
public class UnauthenticatedConnectionsTests
{
    private static readonly IPAddress s_flood = IPAddress.Parse("192.0.2.1");
    private static readonly IPAddress s_client = IPAddress.Parse("192.0.2.2");

    [Fact]
    public void One_address_pushes_out_only_its_own_connections()
    {
        var connections = new UnauthenticatedConnections(perAddressMax: 3, max: 10);
        var client = Add(connections, s_client);
        var flood = Enumerable.Range(0, 20).Select(_ => Add(connections, s_flood)).ToArray();
        Assert.False(client.Token.IsCancellationRequested);
        Assert.Equal(17, flood.Count(static pending => pending.Token.IsCancellationRequested));
        Assert.All(flood[^3..], static pending => Assert.False(pending.Token.IsCancellationRequested));
    }

    [Fact]
    public void Many_addresses_push_out_the_oldest_connections()
    {
        var connections = new UnauthenticatedConnections(perAddressMax: 3, max: 10);
        var flood = Enumerable.Range(0, 10).Select(i => Add(connections, new IPAddress([192, 0, 2, (byte)(10 + i)]))).ToArray();
        var client = Add(connections, s_client);
        Assert.False(client.Token.IsCancellationRequested);
        Assert.True(flood[0].Token.IsCancellationRequested);
        Assert.Single(flood, static pending => pending.Token.IsCancellationRequested);

        // A connection that has logged in is not pushed out any more.
        connections.Remove(client);
        Assert.All(Enumerable.Range(0, 20), _ => Add(connections, s_flood));
        Assert.False(client.Token.IsCancellationRequested);
    }

    [Fact]
    public void An_ipv6_network_has_the_share_of_one_address()
    {
        var connections = new UnauthenticatedConnections(perAddressMax: 3, max: 10);
        var client = Add(connections, IPAddress.Parse("2001:db8:0:2::1"));
        var flood = Enumerable.Range(1, 8).Select(i => Add(connections, IPAddress.Parse($"2001:db8:0:1::{i}"))).ToArray();
        Assert.False(client.Token.IsCancellationRequested);
        Assert.Equal(5, flood.Count(static pending => pending.Token.IsCancellationRequested));
        Assert.Equal(s_client, Add(connections, s_client.MapToIPv6()).Address);
    }

    private static UnauthenticatedConnection Add(UnauthenticatedConnections connections, IPAddress address)
    {
        var pending = new UnauthenticatedConnection(address, TimeProvider.System, CancellationToken.None);
        connections.Add(pending);
        return pending;
    }
}
