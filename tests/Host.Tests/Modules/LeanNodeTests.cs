using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Hosting;
using Wetware.Host.Modules;
using Wetware.Host.Tests.Hosting;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Modules;

/// <summary>The runtime without its modules, alone and beside nodes that have them.</summary>
public sealed class LeanNodeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-lean-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_call_of_a_missing_module_names_its_package()
    {
        await using var node = await WetwareRuntime.StartAsync(Lean("a"), null, Limit);
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        foreach (var session in new[] { node.Session, client.Session })
        {
            await LacksAsync("Programs", () => session.Processes.ListAsync(Limit));
            await LacksAsync("Crawling", () => session.Crawls.ListAsync(Limit));
            await LacksAsync("Ephemeral", () => session.Topics.PublishAsync("news", new byte[1], Limit));
            await LacksAsync("Ephemeral", () => session.Anchors.ListAsync("/", Limit));
        }

        static async Task LacksAsync(string module, Func<Task> call)
        {
            var failure = await Assert.ThrowsAnyAsync<WetwareException>(call);
            Assert.Equal(FailureReason.Unsupported, failure.Reason);
            Assert.Contains("Wetware.Modules." + module, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task It_leads_a_cluster_with_modules_and_keeps_their_data()
    {
        Core.Multiformats.Cid blob;
        ulong crawl;
        await using (var lean = await WetwareRuntime.StartAsync(Lean("a"), null, Limit))
        {
            var options = new WetwareOptions
            {
                DataFolder = Path.Combine(_folder, "b"),
                Join = [lean.Addresses[0].ToString()],
                Votes = false,
            };
            await using var full = await WetwareNode.StartAsync(options, null, Limit);
            await full.WhenReadyAsync(Limit);
            for (
                var changed = full.MembersChanged;
                (await full.Session.Anchors.ListAsync("/", Limit)).Count < 2;
                changed = full.MembersChanged
            )
            {
                await changed.WaitAsync(Limit);
            }

            crawl = await full.Session.Crawls.StartAsync(
                new(["http://127.0.0.1:1/a", "http://127.0.0.1:1/b"]) { Delay = TimeSpan.FromHours(1) },
                Limit
            );
            await full.Session.Crawls.CancelAsync(crawl, Limit);
            blob = await full.Session.Blobs.CacheAsync(new MemoryStream([1, 2, 3]), cancellationToken: Limit);
            Assert.Equal(2, await full.Session.Blobs.PinAsync(blob, replicas: 2, Limit));

            using var search = full.Session.Services.Find("printer");
            Assert.Empty(await search.ReadAsync(Limit).ToListAsync(Limit));
            Assert.Equal((2, 0), (search.Nodes, search.SilentNodes));
        }

        Assert.Empty(Verifier.Verify(Lean("a").DataFolder).Problems);
        await using var grown = await WetwareRuntime.StartAsync(
            Lean("a") with
            {
                Modules = [new ProgramsModule(), new CrawlingModule()],
            },
            null,
            Limit
        );
        await grown.WhenReadyAsync(Limit);
        using var content = new MemoryStream();
        await grown.Session.Blobs.GetAsync(blob, content, Limit);
        Assert.Equal([1, 2, 3], content.ToArray());
        Assert.True((await grown.Session.Crawls.StatusAsync(crawl, Limit)).HasEnded);
    }

    [Fact]
    [Long]
    public async Task A_client_prefers_the_nodes_with_its_services()
    {
        await using var lean = await WetwareRuntime.StartAsync(Lean("a"), null, Limit);
        var first = lean.Addresses[0].ToString();
        var options = Lean("b") with { Join = [first], Votes = false, Modules = [new EphemeralModule()] };
        await using var one = await WetwareRuntime.StartAsync(options, null, Limit);
        await using var other = await WetwareRuntime.StartAsync(options with { DataFolder = Lean("c").DataFolder }, null, Limit);
        await Task.WhenAll(one.WhenReadyAsync(Limit), other.WhenReadyAsync(Limit));
        string[] addresses = [first, one.Addresses[0].ToString(), other.Addresses[0].ToString()];
        var topics = WetwareClientOptions.Default with { PreferredServices = [ServiceNames.PubSub] };
        await using var client = await WetwareClient.ConnectAsync(addresses, topics, Limit);
        foreach (var node in new[] { one, other })
        {
            await Eventually.TrueAsync(() => client.Session.Peer == node.Peer);
            await client.Session.Topics.PublishAsync("news", new byte[1], Limit);
            await node.StopAsync(Limit);
        }

        await Eventually.TrueAsync(() => client.Session.Peer == lean.Peer);
        await using var late = await WetwareClient.ConnectAsync(addresses, topics, Limit);
        Assert.Equal(lean.Peer, late.Session.Peer);
    }

    [Fact]
    [Long]
    public async Task A_node_without_a_machine_says_that_it_has_too_few_hosts_and_names_it_when_it_is_down()
    {
        await using var plain = await WetwareRuntime.StartAsync(Lean("a"), null, Limit);
        var options = Lean("b") with { Join = [plain.Addresses[0].ToString()], Machines = [new("seats", static () => new Seats())] };
        await using var one = await WetwareRuntime.StartAsync(options, null, Limit);
        await using var other = await WetwareRuntime.StartAsync(options with { DataFolder = Lean("c").DataFolder }, null, Limit);
        await Eventually.TrueAsync(() => Says(ConditionKind.MachineUnderReplicated, "'seats' is registered on only 2"));
        await Eventually.TrueAsync(() => one.IsReady && other.IsReady && one.Groups is [_, { Voters.Length: 2 }]);

        await other.StopAsync(new CancellationToken(canceled: true));
        await Eventually.TrueAsync(() => Says(ConditionKind.GroupUnavailable, "machine 'seats' is down"));

        bool Says(ConditionKind kind, string text) =>
            plain.Conditions.Any(found => found.Kind == kind && found.Message.Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_host_reads_its_section_at_the_start()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddWetwareRuntime();
        builder.Configuration.AddInMemoryCollection([new("Wetware:DataFolder", _folder)]);
        using var host = builder.Build();
        await host.StartAsync(Limit);

        Assert.True(await host.Services.GetRequiredService<WetwareSession>().Keys.PutAsync("a", "b"u8, default, Limit) > 0);
        Assert.Equal(_folder, host.Services.GetRequiredService<WetwareRuntime>().Options.DataFolder);
        await host.StopAsync(Limit);
    }

    [Fact]
    public async Task Modules_that_do_not_fit_fail_the_start_and_free_the_folder()
    {
        await RefusesAsync("ProgramsModule before", new CrawlingModule(), new ProgramsModule());
        await RefusesAsync("each module once", new EphemeralModule(), new EphemeralModule());
        await RefusesAsync("CountMax", new ProgramsModule { Options = new() { CountMax = -1 } });

        async Task RefusesAsync(string advice, params IWetwareModule[] modules)
        {
            var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() =>
                WetwareRuntime.StartAsync(Lean("a") with { Modules = modules }, null, Limit)
            );
            Assert.Contains(advice, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void An_option_of_a_module_names_the_module()
    {
        var section = new ConfigurationBuilder().AddInMemoryCollection([new("Processes:CountMax", "1")]).Build();
        var failure = Assert.Throws<WetwareOptionsException>(() => OptionsBinder.Bind(section, new RuntimeOptions()));
        Assert.Contains("ProgramsModule", failure.Message, StringComparison.Ordinal);
    }

    private RuntimeOptions Lean(string name) => new() { DataFolder = Path.Combine(_folder, name) };
}
