using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Hosting;
using Wetware.Host.Tests.Machines;

namespace Wetware.Host.Tests.Deployments;

/// <summary>Runs the nodes of a <see cref="LocalCluster"/> in .NET hosts, like an orchestrator that sees only health checks.</summary>
internal static class HostedNodes
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    /// <summary>Creates a cluster with room for three copies of an application and their replacements.</summary>
    public static LocalCluster NewCluster() =>
        new(WetwareOptions.Default.Hosting() with { Namespace = $"copies-{Guid.NewGuid():N}" }, count: 6);

    public static NodeId IdOf(this LocalCluster cluster, int copy) => cluster[copy].Groups[0].Node;

    /// <summary>Starts a copy that joins all running ones.</summary>
    public static Task StartCopyAsync(this LocalCluster cluster, int copy)
    {
        var options = cluster.Options(copy) with { Join = [.. cluster.Hosts.Keys.Select(cluster.Address)] };
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(cluster.HostWarnings).AddWetware(_ => options);
        return cluster.StartInHostAsync(copy, builder.Build());
    }

    /// <summary>Starts each copy as soon as the one before is ready.</summary>
    public static async Task UpAsync(this LocalCluster cluster, params int[] copies)
    {
        foreach (var copy in copies)
        {
            await cluster.StartCopyAsync(copy);
            await cluster.UntilAsync(async () => await cluster.HealthAsync(copy) != HealthStatus.Unhealthy);
        }
    }

    /// <summary>Without a tag, all checks count, as for a plain <c>MapHealthChecks</c>.</summary>
    public static async Task<HealthStatus> HealthAsync(this LocalCluster cluster, int copy, string? tag = null)
    {
        var checks = cluster.Hosts[copy].Services.GetRequiredService<HealthCheckService>();
        return (await checks.CheckHealthAsync(check => tag is null || check.Tags.Contains(tag), Limit)).Status;
    }

    public static Task UntilAsync(this LocalCluster cluster, Func<bool> holds) => cluster.UntilAsync(() => Task.FromResult(holds()));

    /// <summary>Conditions change without a signal.</summary>
    public static async Task UntilAsync(this LocalCluster cluster, Func<Task<bool>> holds)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(20)) { Timeout = TimeSpan.FromSeconds(90) };
        while (!await holds())
        {
            if (!await retry.TryAgainAsync(Limit))
            {
                var conditions = cluster.Hosts.Keys.Select(copy => $"copy {copy}: {string.Join(' ', cluster[copy].Conditions)}");
                Assert.Fail(string.Join('\n', conditions));
            }
        }
    }
}
