using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Hosting;
using Wetware.Host.Tests.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Deployments;

/// <summary>Runs the nodes of a <see cref="TestCluster"/> in .NET hosts, like an orchestrator that sees only health checks.</summary>
internal sealed class HostedNodes : IAsyncDisposable
{
    private readonly Dictionary<int, IHost> _hosts = [];

    public TestCluster Cluster { get; } = new(WetwareOptions.Default.Hosting() with { Namespace = $"copies-{Guid.NewGuid():N}" });

    public Warnings HostWarnings { get; } = new();

    public WetwareNode this[int copy] => Cluster[copy];

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public NodeId IdOf(int copy) => Cluster[copy].Groups[0].Node;

    /// <summary>Starts a copy that joins all running ones.</summary>
    public Task StartCopyAsync(int copy)
    {
        var options = Cluster.Options(copy) with { Join = [.. _hosts.Keys.Select(Cluster.Address)] };
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(HostWarnings).AddWetware(_ => options);
        var host = builder.Build();
        _hosts.Add(copy, host);
        Cluster[copy] = host.Services.GetRequiredService<WetwareNode>();
        return host.StartAsync(Limit);
    }

    /// <summary>Starts each copy as soon as the one before is ready.</summary>
    public async Task UpAsync(params int[] copies)
    {
        foreach (var copy in copies)
        {
            await StartCopyAsync(copy);
            await UntilAsync(async () => await HealthAsync(copy) != HealthStatus.Unhealthy);
        }
    }

    /// <summary>Without a tag, all checks count, as for a plain <c>MapHealthChecks</c>.</summary>
    public async Task<HealthStatus> HealthAsync(int copy, string? tag = null)
    {
        var checks = _hosts[copy].Services.GetRequiredService<HealthCheckService>();
        return (await checks.CheckHealthAsync(check => tag is null || check.Tags.Contains(tag), Limit)).Status;
    }

    public Task UntilAsync(Func<bool> holds) => UntilAsync(() => Task.FromResult(holds()));

    /// <summary>Conditions change without a signal.</summary>
    public async Task UntilAsync(Func<Task<bool>> holds)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(20)) { Timeout = TimeSpan.FromSeconds(90) };
        while (!await holds())
        {
            if (!await retry.TryAgainAsync(Limit))
            {
                var conditions = _hosts.Keys.Select(copy => $"copy {copy}: {string.Join(' ', Cluster[copy].Conditions)}");
                Assert.Fail(string.Join('\n', conditions));
            }
        }
    }

    /// <summary>Stops copies gracefully, all at once.</summary>
    public Task StopAsync(params int[] copies) => Task.WhenAll(copies.Select(copy => StopWithinAsync(copy, Limit)));

    public async Task StopWithinAsync(int copy, CancellationToken timeout)
    {
        using var host = _hosts.Remove(copy, out var removed) ? removed : null;
        await (host?.StopAsync(timeout) ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        // Dispose the cluster first, which stops its nodes without handing over their votes. Otherwise, each .NET host would wait in vain
        // for a node to take its vote.
        await Cluster.DisposeAsync();
        foreach (var copy in _hosts.Keys.ToArray())
        {
            await StopWithinAsync(copy, CancellationToken.None);
        }
    }
}
