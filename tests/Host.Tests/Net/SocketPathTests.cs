using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Tests.Net;

public sealed class SocketPathTests
{
    [Fact]
    public void A_path_that_is_too_long_is_ignored_from_a_peer_and_refused_from_a_user()
    {
        var address = "/unix/" + new string('a', 120);
        Assert.Null(Endpoints.ToEndPoint(Multiaddr.Parse(address)));
        Assert.Contains(
            "100 bytes",
            Assert.Throws<WetwareOptionsException>(() => Endpoints.ParseDial(address)).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<WetwareOptionsException>(() => Endpoints.ParseListen(address));
    }

    [Theory]
    [InlineData("/unix/run/ww")]
    [InlineData("/unix/C:/run/ww")]
    public void A_socket_has_the_address_that_it_was_made_from(string address) =>
        Assert.Equal(address, Endpoints.FromEndPoint(Endpoints.ToEndPoint(Endpoints.ParseListen(address))!, PeerId.None).ToString());
}
