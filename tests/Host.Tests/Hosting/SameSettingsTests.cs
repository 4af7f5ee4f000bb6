using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Hosting;

/// <summary>
/// Instances with the same configuration create one cluster. A mistake in the configuration never silently creates a second cluster.
/// </summary>
[Simulated]
public sealed class SameSettingsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-same-").FullName;
    private readonly Warnings _warnings = new();
    private readonly List<IHost> _hosts = [];

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _hosts.ForEach(static host => host.Dispose());
        _warnings.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_same_list_on_all_copies_makes_all_ready_in_one_cluster()
    {
        string[] addresses = [.. Enumerable.Range(0, 3).Select(static _ => $"127.0.0.1:{Ports.Take()}")];
        var nodes = new List<WetwareNode>();
        foreach (var address in addresses)
        {
            await Eventually.TrueAsync(() => nodes.TrueForAll(node => node.Conditions.Any(one => WaitsWith(one, nodes.Count))));
            Assert.DoesNotContain(nodes, static node => node.IsReady);
            nodes.Add(
                await StartAsync($"Wetware:Listen={address}", $"Wetware:Join={string.Join(',', addresses)}", "Wetware:ExpectedNodes=3")
            );
        }

        await Eventually.TrueAsync(() => nodes.TrueForAll(static node => node.IsReady && node.Groups[0].Voters.Length == 3));
        await nodes[0].Session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit);
        Assert.NotNull(await nodes[2].Session.Keys.GetAsync("k", Limit));

        static bool WaitsWith(HealthCondition condition, int count) =>
            condition.Kind == ConditionKind.NotJoined && condition.Message.Contains($"{count} of the 3 nodes", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Join is empty", "Wetware:Join=", "Wetware:ExpectedNodes=3")]
    [InlineData("'Wetwar:Join:0' has no effect", "Wetwar:Join:0=127.0.0.1:1")]
    [InlineData("'Wetware_Join' has no effect", "Wetware_Join=127.0.0.1:1", "Wetware:Namespace=shop")]
    [InlineData("'Wetwear:ExpectedNodes' has no effect", "Wetwear:ExpectedNodes=3")]
    [InlineData("'WetwareEu:Join' has no effect", "WetwareEu:Join=127.0.0.1:1")]
    [InlineData("'Wetware:Join' is empty", "Wetware:Join=")]
    public async Task A_certain_mistake_fails_the_start(string message, params string[] settings) =>
        Assert.Contains(
            message,
            (await Assert.ThrowsAsync<WetwareOptionsException>(() => StartAsync(settings))).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("no section 'Wetware'", "Shop:Join=x")]
    [InlineData(null, "Wetware:Join=", "Wetware:ExpectedNodes=1")]
    [InlineData(null, "Wetware:Namespace=shop", "Wetware2:Join=127.0.0.1:1")]
    [InlineData(null, "Wetware:Strict=true")]
    public async Task A_node_that_may_be_meant_to_be_alone_starts(string? warning, params string[] settings)
    {
        var node = await StartAsync(settings);
        await Eventually.TrueAsync(() => node.IsReady);
        Assert.Equal(
            warning is null ? 0 : 1,
            _warnings.Lines.Count(line => line.Contains(warning ?? "of its own", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("'Wetware:Join' is empty", "Wetware:Join=")]
    [InlineData("'Wetware:Join' is empty", "Wetware:Join= , ")]
    [InlineData("no option 'Jion'; did you mean 'Join'?", "Wetware:Jion=127.0.0.1:1")]
    [InlineData("'Wetwar:Namespace' has no effect; write 'Wetware:Namespace'", "Wetwar:Namespace=shop")]
    [InlineData("'WETWARE_JOIN_TIMEOUT' has no effect", "WETWARE_JOIN_TIMEOUT=1m", "Wetware:ExpectedNodes=1")]
    [InlineData("'Wetwear:Allow:0' has no effect", "Wetwear:Allow:0=x", "Wetware:Join=127.0.0.1:1")]
    public async Task A_misspelt_or_empty_key_fails_the_start(string message, params string[] settings)
    {
        var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() => StartAsync(settings));
        Assert.Contains(message, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Wetware:Join=", "Wetware:ExpectedNodes=1")]
    [InlineData("WETWARE_SERVICE_HOST=10.0.0.1", "WETWARE_PORT=tcp://10.0.0.1:8822", "Software:Namespace=x", "Wetware2:Namespace=x")]
    [InlineData("WETWARE_DATA_FOLDER=the program has read this itself")]
    public async Task The_settings_of_others_are_left_alone(params string[] settings)
    {
        var node = await StartAsync(settings);
        await Eventually.TrueAsync(() => node.IsReady);
    }

    private async Task<WetwareNode> StartAsync(params string[] settings)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(
            settings.Select(static text => text.Split('=')).Select(static pair => KeyValuePair.Create(pair[0], (string?)pair[1]))
        );
        var folder = Path.Combine(_folder, $"{_hosts.Count}");
        builder.Services.AddSingleton<ILoggerFactory>(_warnings);
        builder.AddWetware(options => options with { DataFolder = folder });
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync(Limit);
        return _hosts[^1].Services.GetRequiredService<WetwareNode>();
    }
}
