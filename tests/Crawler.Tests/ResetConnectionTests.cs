using System.Net;
using System.Net.Sockets;
using Wetware.Crawler.Fetch;

namespace Wetware.Crawler.Tests;

public sealed class ResetConnectionTests
{
    [Fact]
    public async Task A_connection_that_is_reset_before_the_request_is_a_result()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var options = new FetcherOptions { Settings = new() { AllowedNetworks = ["loopback"] } };
        using var fetcher = new HttpFetcher(options, TimeProvider.System, Network.Real with { ConnectAsync = ConnectAndResetAsync });

        var response = await fetcher.FetchAsync(new(Samples.Url($"http://{server.LocalEndpoint}/")), TestContext.Current.CancellationToken);

        Assert.Equal(FetchProblem.ProtocolBroken, response.Problem);

        async Task<Stream> ConnectAndResetAsync(IPEndPoint address, CancellationToken stop)
        {
            var stream = (NetworkStream)await Network.Real.ConnectAsync(address, stop);
            using (var accepted = await server.AcceptSocketAsync(stop))
            {
                accepted.Close(timeout: 0);
            }

            Assert.True(stream.Socket.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead));
            return stream;
        }
    }
}
