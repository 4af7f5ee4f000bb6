using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Tests.Net;

public class ListenerPairTests
{
    private static readonly IPEndPoint s_anyPort = new(IPAddress.Loopback, 0);

    private readonly NodeNetwork _network = new();

    [Fact]
    public void With_port_0_a_port_that_is_taken_for_datagrams_is_given_back_and_another_chosen()
    {
        // The blocking sockets are real: each is bound just before the node would bind its own.
        var inTheWay = new List<Socket>();
        using var pair = ListenerPair.Listen(_network, "anywhere", s_anyPort, endPoint =>
        {
            if (inTheWay.Count < 5)
            {
                inTheWay.Add(_network.BindDatagrams(endPoint));
            }

            return _network.BindDatagrams(endPoint);
        });
        using var datagrams = pair.TakeDatagrams();
        Assert.Equal(pair.Connections.EndPoint, datagrams!.LocalEndPoint);
        Assert.Equal(5, inTheWay.Count);
        Assert.DoesNotContain(datagrams.LocalEndPoint, inTheWay.Select(socket => socket.LocalEndPoint));
        inTheWay.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public void It_gives_up_when_every_port_is_taken()
    {
        var tries = 0;
        var failure = Assert.ThrowsAny<WetwareException>(() => ListenerPair.Listen(_network, "anywhere", s_anyPort, _ =>
            {
                tries++;
                throw new SocketException((int)SocketError.AddressAlreadyInUse);
            }));
        Assert.Contains("cannot listen on UDP 127.0.0.1:", failure.Message, StringComparison.Ordinal);
        Assert.InRange(tries, 2, 1_000);
    }

    [Fact]
    public void A_requested_port_is_not_replaced()
    {
        using var other = _network.BindDatagrams(s_anyPort);
        var taken = (IPEndPoint)other.LocalEndPoint!;
        var failure = Assert.ThrowsAny<WetwareException>(() =>
            ListenerPair.Listen(_network, "there", taken, bound => _network.BindDatagrams(bound))
        );
        Assert.StartsWith("cannot listen on ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_socket_errors_are_reported_at_once()
    {
        var tries = 0;
        Assert.ThrowsAny<WetwareException>(() => ListenerPair.Listen(_network, "anywhere", s_anyPort, _ =>
            {
                tries++;
                throw new SocketException((int)SocketError.AddressNotAvailable);
            }));
        Assert.Equal(1, tries);
    }
}
