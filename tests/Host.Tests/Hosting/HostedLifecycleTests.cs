using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Hosting;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;

namespace Wetware.Host.Tests.Hosting;

/// <summary>What a host sees of its node or client: before the start, while the cluster is down, after faults, and at the stop.</summary>
[Simulated]
public sealed class HostedLifecycleTests : IDisposable
{
    private static readonly byte[] s_value = [1];
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-hosted-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Long]
    public async Task A_service_registered_first_uses_the_session_in_its_start_and_in_its_stop()
    {
        using var host = Build(services => services.AddHostedService<Bookends>().AddWetware(_ => Options("a")));
        await host.StartAsync(Limit);
        await host.StopAsync(Limit);

        await using var node = await WetwareNode.StartAsync(Options("a"), cancellationToken: Limit);
        await node.WhenReadyAsync(Limit);
        Assert.Equal(
            ["start", "stop"],
            await node.Session.Keys.ListAsync(cancellationToken: Limit).Select(static key => key.Key).ToArrayAsync(Limit)
        );
    }

    [Fact]
    public async Task Calls_of_each_kind_wait_for_the_start_and_can_be_cancelled()
    {
        using var host = Build(services => services.AddWetware(_ => Options("a")));
        var (node, session) = (host.Services.GetRequiredService<WetwareNode>(), host.Services.GetRequiredService<WetwareSession>());
        Task[] calls =
        [
            node.WhenReadyAsync(Limit),
            session.Keys.PutAsync("k", s_value, cancellationToken: Limit),
            session.Queues.OpenAsync("q", cancellationToken: Limit),
            session.Topics.PublishAsync("t", s_value, Limit),
            session.Anchors.ListAsync(cancellationToken: Limit),
            session.Processes.ListAsync(Limit),
            session.StatusAsync(Limit),
        ];
        using var impatient = new CancellationTokenSource();
        var cancelled = session.Topics.PublishAsync("t", s_value, impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.DoesNotContain(calls, static call => call.IsCompleted);
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Healthy), (await StatusAsync(host, "ready"), await StatusAsync(host, "live")));

        await host.StartAsync(Limit);
        await Task.WhenAll(calls);
        Assert.Equal(HealthStatus.Healthy, await StatusAsync(host, "ready"));
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Healthy), (await StatusAsync(host, "ready"), await StatusAsync(host, "live")));
        await host.StopAsync(Limit);
    }

    [Fact]
    [Simulated(isOn: false)]
    public async Task A_call_says_what_it_waited_for()
    {
        using var host = Build(services =>
            services.AddWetwareClient([Socket("none")], static options => options with { OutageMax = TimeSpan.FromMilliseconds(1) })
        );
        var session = host.Services.GetRequiredService<WetwareSession>();
        var early = await Assert.ThrowsAnyAsync<WetwareException>(() => session.Keys.GetAsync("k", Limit));
        Assert.Equal(FailureReason.Unavailable, early.Reason);
        Assert.Contains("when the host starts", early.Message, StringComparison.Ordinal);

        await host.StartAsync(Limit);
        var down = await Assert.ThrowsAnyAsync<WetwareException>(() => session.Topics.PublishAsync("t", s_value, Limit));
        Assert.Contains("no node has answered", down.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_host_starts_while_the_cluster_is_down_and_is_ready_once_it_is_up(bool isNode)
    {
        var address = $"/ip4/127.0.0.1/tcp/{Ports.Take()}";
        using var host = Build(services =>
            _ = isNode ? services.AddWetware(_ => Options("b") with { Join = [address] }) : services.AddWetwareClient([address])
        );
        await host.StartAsync(Limit);
        var put = host.Services.GetRequiredService<WetwareSession>().Keys.PutAsync("k", s_value, cancellationToken: Limit);
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Healthy), (await StatusAsync(host, "ready"), await StatusAsync(host, "live")));

        await using var first = await WetwareNode.StartAsync(Options("a") with { Listen = [address] }, cancellationToken: Limit);
        await put;
        await UntilAsync(host, HealthStatus.Healthy);

        // With two voters, the loss of either one loses the quorum.
        await (isNode ? host.Services.GetRequiredService<WetwareNode>().UntilVotersAsync(2) : Task.CompletedTask);

        await first.StopAsync(Limit);
        await UntilAsync(host, HealthStatus.Unhealthy);
        Assert.Equal(HealthStatus.Healthy, await StatusAsync(host, "live"));
        await host.StopAsync(Limit);
    }

    [Fact]
    [Long]
    public async Task After_a_transient_fault_the_same_node_queue_and_loops_continue()
    {
        using var host = Build(services => services.AddWetware(_ => Options("a")));
        await host.StartAsync(Limit);
        var node = host.Services.GetRequiredService<WetwareNode>();
        var queue = await node.Session.Queues.OpenAsync("q", cancellationToken: Limit);
        await using var leases = queue.ConsumeAsync(cancellationToken: Limit).GetAsyncEnumerator(Limit);
        await using var changes = node.Session.Keys.WatchAsync(cancellationToken: Limit).GetAsyncEnumerator(Limit);
        var (leased, changed, server) = (leases.MoveNextAsync().AsTask(), changes.MoveNextAsync().AsTask(), node.Server);

        Fail(node, new RestartException("a test", null));
        for (var next = node.GroupsChanged; node.Server == server; next = node.GroupsChanged)
        {
            await next.WaitAsync(Limit);
        }

        await queue.PublishAsync(s_value, cancellationToken: Limit);
        await node.Session.Keys.PutAsync("k", s_value, cancellationToken: Limit);
        Assert.True(await leased && await changed);
        await leases.Current.AckAsync(Limit);
        Assert.False(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        await host.StopAsync(Limit);
    }

    [Fact]
    public async Task A_fatal_fault_stops_the_host_and_is_thrown_to_its_main_method()
    {
        using var host = Build(services => services.AddWetware(_ => Options("a")));
        await host.StartAsync(Limit);
        var fault = new InvalidOperationException("a test");
        Fail(host.Services.GetRequiredService<WetwareNode>(), fault);
        Assert.Same(fault, await Assert.ThrowsAsync<InvalidOperationException>(() => host.WaitForShutdownAsync(Limit)));
        Assert.Equal(HealthStatus.Unhealthy, await StatusAsync(host, "live"));
    }

    [Fact]
    [Long]
    public async Task Reads_and_writes_wait_for_the_restart_after_a_disk_fault()
    {
        using var host = Build(services => services.AddWetware(_ => Options("a")));
        await host.StartAsync(Limit);
        var node = host.Services.GetRequiredService<WetwareNode>();
        await node.Session.Keys.PutAsync("before", s_value, cancellationToken: Limit);
        var ended = node.Consensus.Loop.Ended;
        Fail(node, new IOException("a test"));
        await Assert.ThrowsAsync<IOException>(() => ended);

        var put = node.Session.Keys.PutAsync("during", s_value, cancellationToken: Limit);
        Assert.NotNull(await node.Session.Keys.GetAsync("before", Limit));
        await put;
        await host.StopAsync(Limit);
    }

    [Fact]
    public async Task A_host_whose_log_was_deleted_stays_up_and_fails_its_stop()
    {
        using var host = Build(services => services.AddWetware(_ => Options("a")));
        await host.StartAsync(Limit);
        var node = host.Services.GetRequiredService<WetwareNode>();
        await node.WhenReadyAsync(Limit);
        Fail(node, new LogFailedException("a test", new LogRemovedException("its file was deleted")));
        await Assert.ThrowsAsync<WetwareException>(() => node.Session.Keys.PutAsync("k", s_value, cancellationToken: Limit));
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Healthy), (await StatusAsync(host, "ready"), await StatusAsync(host, "live")));
        await Assert.ThrowsAsync<LogFailedException>(() => host.StopAsync(Limit));
    }

    [Fact]
    [Long]
    public async Task Reads_wait_for_a_quorum_until_their_retry_timeout()
    {
        var address = $"/ip4/127.0.0.1/tcp/{Ports.Take()}";
        var options = Options("b") with { Join = [address], ProposalTimeout = TimeSpan.FromSeconds(1) };
        using var host = Build(services => services.AddWetware(_ => options));
        await host.StartAsync(Limit);
        var node = host.Services.GetRequiredService<WetwareNode>();
        var brief = WetwareClientOptions.Default with { OutageMax = 2 * options.ProposalTimeout };
        await using var impatient = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], brief, Limit);
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        Task[] reads = [.. Read(node.Session), .. Read(client.Session)];

        var late = await Assert.ThrowsAnyAsync<WetwareException>(() => impatient.Session.Keys.GetAsync("k", Limit));
        Assert.Equal(FailureReason.Unavailable, late.Reason);
        Assert.DoesNotContain(reads, static read => read.IsCompleted);

        await using var first = await WetwareNode.StartAsync(Options("a") with { Listen = [address] }, cancellationToken: Limit);
        await Task.WhenAll(reads);
        await host.StopAsync(Limit);

        static Task[] Read(WetwareSession session) =>
            [
                session.Keys.GetAsync("k", Limit),
                session
                    .Keys.ListAndWatchAsync(cancellationToken: Limit)
                    .FirstAsync(static change => change.Kind == KeyChangeKind.Listed, Limit)
                    .AsTask(),
                session.Queues.ListAsync(Limit),
            ];
    }

    [Fact]
    public async Task A_hosted_watch_waits_through_an_outage_and_another_ends_after_its_retry_timeout()
    {
        var address = $"/ip4/127.0.0.1/tcp/{Ports.Take()}";
        var options = Options("b") with { Join = [address], ProposalTimeout = TimeSpan.FromSeconds(1) };
        using var host = Build(services => services.AddWetware(_ => options));
        await host.StartAsync(Limit);
        var node = host.Services.GetRequiredService<WetwareNode>();
        var brief = WetwareClientOptions.Default with { OutageMax = 2 * options.ProposalTimeout };
        await using var plain = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], brief, Limit);
        var ended = plain.Session.Keys.WatchAsync("k", 0, Limit).CountAsync(Limit).AsTask();
        using var frontEnd = Build(services => services.AddWetwareClient([node.Addresses[0].ToString()], _ => brief));
        await frontEnd.StartAsync(Limit);
        var client = frontEnd.Services.GetRequiredService<WetwareClient>();
        using var reports = new SemaphoreSlim(0);
        using var stop = new CancellationTokenSource();
        client.Session.Keys.Owner!.Log = _ => reports.Release();
        var waiting = client
            .Session.Keys.WatchAsync("k", 0, Limit)
            .FirstAsync(static change => change.Kind == KeyChangeKind.Put, Limit)
            .AsTask();
        var cancelled = client.Session.Keys.WatchAsync("other", 1, stop.Token).CountAsync(Limit).AsTask();

        await Task.WhenAny(waiting, cancelled, Task.WhenAll(reports.WaitAsync(Limit), reports.WaitAsync(Limit)));
        Assert.Equal(FailureReason.Unavailable, (await Assert.ThrowsAnyAsync<WetwareException>(() => ended)).Reason);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await using var first = await WetwareNode.StartAsync(Options("a") with { Listen = [address] }, cancellationToken: Limit);
        await first.Session.Keys.PutAsync("k", "1"u8.ToArray(), default, Limit);
        Assert.Equal("k", (await waiting).Key);
        await host.StopAsync(Limit);
    }

    [Fact]
    public async Task An_open_node_that_others_can_reach_says_so_and_stays_ready()
    {
        // The node advertises a relay with a DNS name, so it counts as reachable by others, although it listens on loopback.
        using var relay = Core.Identity.PeerKey.Create();
        var options = Options("a") with { Advertise = [$"/dns4/localhost/tcp/{Ports.Take()}/p2p/{relay.Peer}/p2p-circuit"], Open = true };
        using var host = Build(services => services.AddWetware(_ => options));
        await host.StartAsync(Limit);
        await host.Services.GetRequiredService<WetwareNode>().WhenReadyAsync(Limit);
        var check = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Limit)).Entries["wetware"];
        Assert.Equal((HealthStatus.Healthy, options.Advertise[0]), (check.Status, check.Data["open"]));
        Assert.Equal(AccessMode.Describe(options.Advertise[0]), check.Description);
        await host.StopAsync(Limit);
    }

    [Fact]
    public void The_package_of_the_client_needs_none_of_a_node()
    {
        var services = ClientServiceCollectionExtensions.AddWetwareClient(new ServiceCollection(), [Socket("none")]);
        Assert.Contains(services, static service => service.ServiceType == typeof(WetwareSession));
        Assert.DoesNotContain(typeof(HostedClient).Assembly.GetReferencedAssemblies(), static name => name.Name == "Wetware.Runtime");
    }

    private static IHost Build(Action<IServiceCollection> add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        add(builder.Services.AddLogging());
        return builder.Build();
    }

    private static void Fail(WetwareNode node, Exception fault) =>
        Assert.True(node.Consensus.Loop.Post(new RaftEvent(RaftEventKind.Call, GroupInfo.First) { Subject = (Action)(() => throw fault) }));

    private static async Task<HealthStatus> StatusAsync(IHost host, string tag)
    {
        var report = await host
            .Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Tags.Contains(tag), Limit);
        return Assert.Single(report.Entries).Value.Status;
    }

    private static Task UntilAsync(IHost host, HealthStatus readiness) =>
        Eventually.TrueAsync(async () => await StatusAsync(host, "ready") == readiness);

    private WetwareOptions Options(string name) =>
        WetwareOptions.Default with
        {
            DataFolder = Path.Combine(_folder, name),
            FoundAfter = TimeSpan.Zero,
        };

    private string Socket(string name) => UnixAddress.Of(Path.Combine(_folder, name));

    private sealed class Bookends(WetwareSession session) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) =>
            session.Keys.PutAsync("start", s_value, cancellationToken: cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) =>
            session.Keys.PutAsync("stop", s_value, cancellationToken: cancellationToken);
    }
}
