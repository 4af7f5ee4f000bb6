using System.Net;
using Microsoft.Extensions.Logging;
using Wetware.Fuzz.Processes;
using Wetware.Host.Platform.Net;
using Wetware.Host.Startup;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Tests.Hosting;

/// <summary>A single node starts without waits, and without the parts that it does not use.</summary>
public sealed class StartTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-start-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_single_node_leads_without_an_election_timeout_at_each_start()
    {
        var options = WetwareOptions.Default with { DataFolder = _folder, ElectionTicks = 10_000 };
        for (var start = 0UL; start < 3; start++)
        {
            await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
            var queue = await node.Session.Queues.OpenAsync("q", cancellationToken: Limit);
            Assert.Equal(start, (await queue.PublishAsync(new byte[1], cancellationToken: Limit)).Offset);
        }
    }

    [Theory]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [Long]
    public async Task Only_an_old_folder_at_a_fixed_port_waits_for_a_leader(bool isFixed, bool isOld, bool waits)
    {
        var options = WetwareOptions.Default with
        {
            DataFolder = _folder,
            Listen = [$"/ip4/127.0.0.1/tcp/{(isFixed ? Ports.Take() : 0)}"],
            FoundAfter = TimeSpan.Zero,
        };
        using var log = new Warnings { Level = LogLevel.Information };
        for (var start = 0; start < 2; start++)
        {
            await using (var node = await WetwareNode.StartAsync(options, log, Limit))
            {
                await node.Session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit);
            }

            if (isOld)
            {
                File.Delete(Path.Combine(_folder, "alone"));
            }
        }

        Assert.Equal(waits, log.Lines.Any(static line => line.Contains("listens for a leader", StringComparison.Ordinal)));
    }

    [Fact]
    [Long]
    public async Task A_node_meets_a_peer_that_starts_after_it_and_has_no_cluster_yet()
    {
        var (early, late) = ($"/ip4/127.0.0.1/tcp/{Ports.Take()}", $"/ip4/127.0.0.1/tcp/{Ports.Take()}");
        using var log = new Warnings { Level = LogLevel.Information };
        var joining = WetwareOptions.Default with
        {
            DataFolder = Path.Combine(_folder, "b"),
            Listen = [early],
            Join = [late],
            FoundAfter = TimeSpan.FromSeconds(15),
        };
        var starting = WetwareNode.StartAsync(joining, log, Limit);
        await Eventually.TrueAsync(() => log.Lines.Any(static line => line.Contains("started:", StringComparison.Ordinal)));

        var founding = WetwareOptions.Default with
        {
            DataFolder = Path.Combine(_folder, "a"),
            Listen = [late],
            FoundAfter = TimeSpan.FromMinutes(5),
        };
        await using var founder = await WetwareNode.StartAsync(founding, cancellationToken: Limit);
        await using var node = await starting;
        Assert.False(node.Completion.IsCompleted);
    }

    [Fact]
    public async Task Blobs_are_loaded_at_their_first_use_and_at_each_later_start()
    {
        var options = WetwareOptions.Default with { DataFolder = _folder };
        await using (var node = await WetwareNode.StartAsync(options, cancellationToken: Limit))
        {
            await node.Session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit);
            Assert.Null(node.Running!.Services.Blobs.FindBlocks());
            await node.Session.Blobs.CacheAsync(new MemoryStream([1]), cancellationToken: Limit);
        }

        await using var again = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        Assert.NotNull(again.Running!.Services.Blobs.FindBlocks());
    }

    [Fact]
    public async Task A_node_that_has_never_gossiped_lists_itself()
    {
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);
        Assert.Equal(node.Peer, Assert.Single(await node.Session.QueryAsync(Query.All, Limit).ToListAsync(Limit)).Peer);
    }

    [Fact]
    public void The_host_name_is_that_of_the_resolver() => Assert.Equal(Dns.GetHostName(), new NodeNetwork().ReadHostName());

    [Fact]
    public void The_warm_up_gets_as_far_as_a_published_message() => Assert.True(WarmUp.Run());
}
