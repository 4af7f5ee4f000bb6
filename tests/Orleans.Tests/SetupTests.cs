using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Messaging;
using Orleans.Storage;
using Orleans.Streams;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Testing;

namespace Wetware.Orleans.Tests;

/// <summary>The providers one by one, from code and from configuration.</summary>
public sealed class SetupTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Clustering", typeof(IMembershipTable))]
    [InlineData("GrainStorage:Default", typeof(IGrainStorage))]
    [InlineData("Reminders", typeof(IReminderTable))]
    public async Task A_call_or_a_section_adds_only_its_provider(string section, Type provided)
    {
        await using var cluster = await TestCluster.StartAsync(1, null, null, Stop);
        using var configured = Configured($"{section}:ProviderType=Wetware", $"{section}:Prefix=own/")
            .UseOrleans(silo => AddOthers(silo.ConfigureEndpoints(IPAddress.Loopback, 1, 0)))
            .Build();
        using var called = new Providers(silo =>
        {
            AddOthers(silo);
            _ = section switch
            {
                "Clustering" => silo.UseWetwareClustering(Own),
                "Reminders" => silo.UseWetwareReminderService(Own),
                _ => silo.AddWetwareGrainStorageAsDefault(Own),
            };
        });

        Type[] kinds = [typeof(IMembershipTable), typeof(IGrainStorage), typeof(IReminderTable)];
        foreach (var services in new[] { configured.Services, called.Services })
        {
            Assert.Equal([provided], kinds.Where(kind => services.GetService(kind)?.GetType().Namespace == "Wetware.Orleans"));
            Assert.Equal("own/", services.GetRequiredService<IOptions<WetwareOrleansOptions>>().Value.Prefix);
        }

        static void Own(WetwareOrleansOptions options) => options.Prefix = "own/";

        void AddOthers(ISiloBuilder silo) =>
            (section == "Clustering" ? silo : silo.UseLocalhostClustering()).Services.AddSingleton(cluster.Session);
    }

    [Fact]
    public async Task A_client_finds_its_provider_in_the_configuration()
    {
        await using var cluster = await TestCluster.StartAsync(1, null, null, Stop);
        using var host = Configured("Clustering:ProviderType=Wetware")
            .UseOrleansClient(client => client.Services.AddSingleton(cluster.Session))
            .Build();

        Assert.Empty(await host.Services.GetRequiredService<IGatewayListProvider>().GetGateways());
    }

    [Theory]
    [InlineData("Reminders:Group=3", "differs from")]
    [InlineData("Reminders:Prefx=shop/", "Orleans:Reminders:Prefx is no setting")]
    [InlineData("Reminders:Timeout=soon", "Orleans:Reminders:Timeout cannot be 'soon'")]
    public void Sections_that_disagree_or_cannot_be_read_are_refused(string setting, string error)
    {
        var builder = Configured(
                "Clustering:ProviderType=Wetware",
                "Clustering:Group=2",
                "Clustering:Timeout=3s",
                "Reminders:ProviderType=Wetware",
                setting
            )
            .UseOrleans(static _ => { });

        Assert.Contains(error, Assert.Throws<WetwareOptionsException>(builder.Build).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Long]
    public async Task A_stream_reaches_a_thousand_subscribers()
    {
        const int Subscribers = 1_000;
        await using var cluster = await TestCluster.StartAsync(1, null, null, Stop);
        using var host = new HostBuilder()
            .UseOrleans(silo =>
                silo.ConfigureEndpoints(IPAddress.Loopback, Ports.Take(), 0)
                    .UseWetware()
                    .AddWetwareGrainStorage("PubSubStore")
                    .AddMemoryStreams("news")
                    .Services.AddSingleton(cluster.Session)
            )
            .Build();
        await host.StartAsync(Stop);
        var stream = host.Services.GetRequiredService<IClusterClient>().GetStreamProvider("news").GetStream<int>("daily", "all");
        var (left, reached) = (Subscribers, new TaskCompletionSource());
        for (var i = 0; i < Subscribers; i++)
        {
            await stream.SubscribeAsync((_, _) => Task.FromResult(Interlocked.Decrement(ref left) == 0 && reached.TrySetResult()));
        }

        await stream.OnNextAsync(1);

        await reached.Task.WaitAsync(TimeSpan.FromMinutes(2), Stop);
        var stored = await cluster.Session.Keys.ListAsync("orleans/default/state/", Stop).FirstAsync(Stop);
        Assert.True(BitConverter.ToInt32(stored.Value.Span[16..]) > 256 << 10);
        await host.StopAsync(Stop);
    }

    private static IHostBuilder Configured(params string[] settings) =>
        new HostBuilder().ConfigureAppConfiguration(configuration =>
            configuration.AddCommandLine([.. settings.Select(static one => $"Orleans:{one}")])
        );
}
