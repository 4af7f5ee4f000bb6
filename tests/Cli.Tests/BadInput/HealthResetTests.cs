using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

[Long]
public sealed class HealthResetTests
{
    /// <summary>HttpClient throws another exception if the reset arrives before the request leaves, so the test asks several times.</summary>
    [Fact]
    public async Task A_port_that_resets_each_connection_cannot_be_reached()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var url = $"http://{server.LocalEndpoint}";
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var resets = ResetAsync(server, stop.Token);

        for (var run = 0; run < 5; run++)
        {
            var ran = await Ww.RunAsync("health", url);
            Assert.Equal(3, ran.Code);
            Assert.StartsWith($"cannot connect to {url}", ran.Output, StringComparison.Ordinal);
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => resets);
    }

    private static async Task ResetAsync(TcpListener server, CancellationToken stop)
    {
        while (true)
        {
            using var accepted = await server.AcceptSocketAsync(stop);
            accepted.Close(timeout: 0);
        }
    }
}
