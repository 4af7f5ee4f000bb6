using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Tests.Hosting;

/// <summary>A node, or a client, in a host with dependency injection.</summary>
public sealed class HostingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-hosting-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_section_of_the_configuration_sets_the_options_up()
    {
        var builder = Builder(
            new()
            {
                ["Wetware:DataFolder"] = Path.Combine(_folder, "a"),
                ["Wetware:Listen:0"] = UnixAddress.Of(Path.Combine(_folder, "s")),
                ["Wetware:Meta:region"] = "north",
                ["Wetware:ElectionTicks"] = "7",
                ["Wetware:HeartbeatTtl"] = "00:00:20",
                ["Wetware:join-timeout"] = "2m",
                ["Wetware:Processes:MemoryBytesMax"] = "1048576",
            }
        );
        var seen = WetwareOptions.Default;
        builder.AddWetware(options => seen = options);
        using var host = builder.Build();
        await host.StartAsync(Limit);
        Assert.Equal([UnixAddress.Of(Path.Combine(_folder, "s"))], seen.Listen);
        Assert.Equal(
            (7, TimeSpan.FromSeconds(20), TimeSpan.FromMinutes(2), "north", 1 << 20),
            (seen.ElectionTicks, seen.HeartbeatTtl, seen.JoinTimeout, seen.Meta["region"], (int)seen.Processes.MemoryBytesMax)
        );
        Assert.Single(host.Services.GetRequiredService<WetwareNode>().Addresses);
        await host.StopAsync(Limit);
        // The defaults are shared, so a section must not change them.
        Assert.NotEqual(seen.Listen, WetwareOptions.Default.Listen);
        Assert.Empty(WetwareOptions.Default.Meta);
    }

    [Theory]
    [InlineData("Wetware:Lissten:0", "/ip4/127.0.0.1/tcp/0", "did you mean 'Listen'?")]
    [InlineData("Wetware:HeartbeatTtl", "3d", "from 1s to 1h")]
    [InlineData("Wetware:ElectionTicks", "many", "ElectionTicks")]
    [InlineData("Wetware:Listen:0", "nowhere", "nowhere")]
    public async Task An_error_in_a_section_fails_the_start(string key, string value, string named)
    {
        var builder = Builder(new() { [key] = value });
        builder.AddWetware();
        using var host = builder.Build();
        var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() => host.StartAsync(Limit));
        Assert.Equal(FailureReason.Invalid, failure.Reason);
        Assert.Contains(named, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', failure.Message);
    }

    [Fact]
    public async Task The_callback_runs_once_with_the_final_configuration()
    {
        var builder = Builder(new() { ["Shop:Data"] = "real" });
        var calls = 0;
        builder.AddWetware(options =>
            options with
            {
                DataFolder = Path.Combine(_folder, $"{builder.Configuration["Shop:Data"]}-{++calls}"),
            }
        );
        builder.Configuration.AddInMemoryCollection([new("Shop:Data", "test")]);
        using var host = builder.Build();
        await host.StartAsync(Limit);
        await host.StopAsync(Limit);
        Assert.Equal("test-1", Path.GetFileName(Assert.Single(Directory.GetDirectories(_folder))));
    }

    [Fact]
    public void A_second_call_is_refused_with_advice()
    {
        var builder = Builder([]);
        builder.AddWetware();
        Assert.Contains(
            "WetwareNode.StartAsync",
            Assert.Throws<InvalidOperationException>(() => builder.AddWetware()).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<InvalidOperationException>(() => builder.AddWetwareClient());
    }

    [Fact]
    public async Task A_client_without_an_address_fails_the_start()
    {
        var builder = Builder([]);
        builder.AddWetwareClient();
        using var host = builder.Build();
        var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() => host.StartAsync(Limit));
        Assert.Contains("'Wetware:Join'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_connects_and_closes_with_the_host()
    {
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = Path.Combine(_folder, "c"),
            },
            cancellationToken: Limit
        );
        var builder = Builder(new() { ["Wetware:Join"] = node.Addresses[0].ToString() });
        builder.AddWetwareClient();
        using var host = builder.Build();
        await host.StartAsync(Limit);
        Assert.Equal(node.Peer, host.Services.GetRequiredService<WetwareSession>().Peer);
        var client = host.Services.GetRequiredService<WetwareClient>();
        await host.StopAsync(Limit);
        await client.Closed.WaitAsync(Limit);
    }

    private static HostApplicationBuilder Builder(Dictionary<string, string?> settings)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(settings);
        builder.Services.AddLogging();
        return builder;
    }
}
