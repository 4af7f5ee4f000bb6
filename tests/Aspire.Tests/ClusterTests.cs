using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Aspire.Tests;

/// <summary>The AppHost of <c>samples/Aspire</c>, with Aspire's orchestrator and real processes.</summary>
public sealed class ClusterTests : IDisposable
{
    private static readonly string s_data = Path.Combine(Projects.AppHost.ProjectPath, "wetware-data");
    private static readonly string s_web = Path.Combine(Projects.AppHost.ProjectPath, "../../Web");

    private readonly CancellationTokenSource _limit = CancellationTokenSource.CreateLinkedTokenSource(
        TestContext.Current.CancellationToken
    );

    public ClusterTests() => _limit.CancelAfter(TimeSpan.FromMinutes(4));

    private CancellationToken Stop => _limit.Token;

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task Three_copies_serve_a_client_survive_the_loss_of_one_and_keep_their_data_for_the_next_run()
    {
        Assert.False(Directory.Exists(s_data), $"{s_data} has the data of an earlier run");
        try
        {
            // Each run has the importer's order, and one by HTTP. The second has other ports.
            await RunAsync(ordersBefore: 0);
            await RunAsync(ordersBefore: 2);
            Assert.Equal(3, Directory.GetDirectories(Path.Combine(s_data, "shop")).Length);
        }
        finally
        {
            Directory.Delete(s_data, recursive: true);
        }
    }

    [Fact]
    public void What_cannot_work_is_refused()
    {
        var publishing = DistributedApplication.CreateBuilder(["--operation", "publish", "--output-path", "unused"]);
        Assert.Contains("deploy.md", Refusal(() => publishing.AddWetwareCluster("shop", s_web)), StringComparison.Ordinal);

        var builder = DistributedApplication.CreateBuilder([]);
        var (shop, other) = (builder.AddWetwareCluster("shop", s_web), builder.AddWetwareCluster("other", s_web));
        var client = builder
            .AddDotnetProject("importer", Path.Combine(Projects.AppHost.ProjectPath, "../Client"))
            .WithReference(shop)
            .WithReference(shop);
        Assert.Contains("'other'", Refusal(() => client.WithReference(other)), StringComparison.Ordinal);
        Assert.Contains("loopback", Refusal(() => builder.AddContainer("box", "box").WithReference(shop)), StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddWetwareCluster("none", s_web, copies: 0));

        static string Refusal(Action add) => Assert.Throws<InvalidOperationException>(add).Message;
    }

    private async Task RunAsync(ulong ordersBefore)
    {
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(Stop);
        await using var app = await builder.BuildAsync(Stop);
        await app.StartAsync(Stop);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("shop", Stop);
        var imported = await app.ResourceNotifications.WaitForResourceAsync(
            "importer",
            static one => one.Snapshot.ExitCode is not null,
            Stop
        );
        Assert.Equal(0, imported.Snapshot.ExitCode);

        var first = await app.ResourceNotifications.WaitForResourceHealthyAsync("shop-1", Stop);
        Assert.Contains(first.Snapshot.Urls, url => url.Url == $"{app.GetEndpoint("shop-1", "http")}wetware/");
        var address = $"127.0.0.1:{app.GetEndpoint("shop-2", "wetware").Port}";
        await using var client = await WetwareClient.ConnectAsync([address], new(), Stop);
        await Eventually.TrueAsync(async () => (await client.Session.StatusAsync(Stop))[0].Voters.Length == 3);
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            WetwareClient.ConnectAsync([address], new() { Secret = ClusterSecret.Generate() }, Stop)
        );
        Assert.Contains("another secret", refusal.Message, StringComparison.Ordinal);

        Assert.True((await app.ResourceCommands.ExecuteCommandAsync("shop-1", KnownResourceCommands.StopCommand, Stop)).Success);
        using var http = app.CreateHttpClient("shop-3", "http");
        (await http.PostAsync("/orders/tea", content: null, Stop)).EnsureSuccessStatusCode();
        await Eventually.TrueAsync(async () => (await client.Session.Queues.DescribeAsync("orders", Stop)).Stats.Acked >= ordersBefore + 2);
        await app.StopAsync(Stop);
    }
}
