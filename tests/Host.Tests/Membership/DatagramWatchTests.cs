using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Membership;

namespace Wetware.Host.Tests.Membership;

public sealed class DatagramWatchTests
{
    [Fact]
    public void Connections_carry_the_gossip_only_while_one_side_receives_no_datagrams()
    {
        var (watch, peer) = (new DatagramWatch(NullLogger.Instance), PeerId.FromPublicKey([1]));
        Assert.Equal((false, false), watch.Send(peer, 60_000));
        Assert.Equal((true, false), watch.Send(peer, 64_000));
        watch.Hear();
        watch.Receive(peer, isRequest: true, 65_000);
        Assert.Equal((false, true), watch.Send(peer, 66_000));
        watch.Hear();
        watch.Receive(peer, isRequest: false, 89_000);
        Assert.Equal((false, false), watch.Send(peer, 90_000));
    }
}
