using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Fuzz.Processes;
using Wetware.Host.Hosting;
using Wetware.Host.Tests.Machines;

namespace Wetware.Host.Tests.Deployments;

/// <summary>The copies of a hosted application, under an orchestrator that looks only at their health checks.</summary>
internal sealed class Copies : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-copies-");
    private readonly Dictionary<int, IHost> _hosts = [];
    private readonly Dictionary<int, string> _addresses = [];

    /// <summary>The options of the next copies.</summary>
    public WetwareOptions Options { get; set; } =
        WetwareOptions.Default.Hosting() with
        {
            Namespace = $"copies-{Guid.NewGuid():N}",
            FoundAfter = TimeSpan.Zero,
        };

    public Warnings Warnings { get; } = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public WetwareNode this[int copy] => _hosts[copy].Services.GetRequiredService<WetwareNode>();

    public NodeId IdOf(int copy) => this[copy].Groups[0].Node;

    public async Task StartAsync(int copy)
    {
        _addresses.TryAdd(copy, $"/ip4/127.0.0.1/tcp/{Ports.Take()}");
        var options = Options with
        {
            DataFolder = FolderOf(copy),
            Listen = [_addresses[copy]],
            Join = [.. _hosts.Keys.Select(other => _addresses[other])],
        };
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(Warnings).AddWetware(_ => options);
        _hosts.Add(copy, builder.Build());
        await _hosts[copy].StartAsync(Limit);
    }

    /// <summary>Starts each copy as soon as the one before is ready.</summary>
    public async Task UpAsync(params int[] copies)
    {
        foreach (var copy in copies)
        {
            await StartAsync(copy);
            await UntilAsync(async () => await HealthAsync(copy) != HealthStatus.Unhealthy);
        }
    }

    /// <summary>Stops copies gracefully, all at once.</summary>
    public Task StopAsync(params int[] copies) => Task.WhenAll(copies.Select(copy => StopWithinAsync(copy, Limit)));

    public async Task StopWithinAsync(int copy, CancellationToken timeout)
    {
        using var host = _hosts[copy];
        _hosts.Remove(copy);
        await host.StopAsync(timeout);
    }

    /// <summary>Ends a copy without a handover.</summary>
    public async Task KillAsync(int copy)
    {
        await this[copy].StopAsync(new CancellationToken(canceled: true));
        await StopWithinAsync(copy, CancellationToken.None);
    }

    public void Wipe(int copy) => Directory.Delete(FolderOf(copy), recursive: true);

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
                Assert.Fail(string.Join('\n', _hosts.Keys.Select(copy => $"copy {copy}: {string.Join(' ', this[copy].Conditions)}")));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var copy in _hosts.Keys.ToArray())
        {
            await KillAsync(copy);
        }

        _folder.Delete(recursive: true);
    }

    private string FolderOf(int copy) => Path.Combine(_folder.FullName, $"{copy}");
}
