using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership;

namespace Wetware.Host.Tests.Membership;

public sealed class DatagramWatchTests
{
    [Fact]
    public void Connections_carry_the_gossip_only_while_one_side_receives_no_datagrams()
    {
        var (watch, peer) = (new DatagramWatch(NullLogger.Instance, []), PeerId.FromPublicKey([1]));
        Assert.Equal((false, false), watch.Send(peer, 60_000));
        Assert.Equal((true, false), watch.Send(peer, 64_000));
        watch.Hear();
        watch.Receive(peer, isRequest: true, 65_000);
        Assert.Equal((false, true), watch.Send(peer, 66_000));
        watch.Hear();
        watch.Receive(peer, isRequest: false, 89_000);
        Assert.Equal((false, false), watch.Send(peer, 90_000));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("/p2p/QmNUbnFYw7Zy8B2gq3Xr3f3bXTAmX1JfRAYr1EHVoAJCnz/p2p-circuit", 0)]
    public void Only_a_node_with_a_port_of_its_own_is_told_to_open_it(string relay, int warnings)
    {
        var (log, peer) = (new LogLines(), PeerId.FromPublicKey([1]));
        var watch = new DatagramWatch(log, [Multiaddr.Parse("/ip4/192.0.2.1/tcp/9000" + relay)]);
        watch.Send(peer, 0);
        for (var now = 0UL; now < 100_000; now += 1_000)
        {
            watch.Receive(peer, isRequest: false, now);
        }

        Assert.Equal(warnings, log.Written.Count);
    }
}
