using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Crawling;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>A command follows a crawl while its only address answers no call.</summary>
public sealed class CrawlFollowerTests
{
    private static readonly TimeSpan s_short = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task It_tries_again_beyond_the_timeout_of_one_call()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var following = FollowAsync(listener, new() { Timeout = s_short, OutageMax = TimeSpan.FromHours(1) }, stop.Token);
        for (var attempts = 0; attempts < 5; attempts++)
        {
            var accepting = listener.AcceptSocketAsync(stop.Token).AsTask();
            Assert.Same(accepting, await Task.WhenAny(accepting, following));
            (await accepting).Dispose();
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task It_fails_at_the_limit_of_an_outage()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        var options = new WetwareClientOptions { Timeout = s_short, OutageMax = s_short };
        await Assert.ThrowsAnyAsync<WetwareException>(() => FollowAsync(listener, options, TestContext.Current.CancellationToken));
    }

    private static async Task FollowAsync(TcpListener listener, WetwareClientOptions options, CancellationToken stop)
    {
        RootCertificates.Keep();
        listener.Start();
        using var line = new ProgressLine();
        var connector = new Connector([$"{listener.LocalEndpoint}"], [], options);
        await CrawlFollower.FollowAsync(connector, id: 1, hosts: 0, line, observe: null, stop);
    }
}
