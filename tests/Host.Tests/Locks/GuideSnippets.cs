using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Extensions;

namespace Wetware.Host.Tests.Locks;

/// <summary>The code that the guides of locks, logs and extensions quote. It is here so that it is compiled.</summary>
public static class GuideSnippets
{
    public static async Task LockAsync(WetwareSession session, Func<CancellationToken, Task<byte[]>> buildReportAsync)
    {
        await using var held = await session.Locks.AcquireAsync("report");
        var report = await buildReportAsync(held.Lost);
        await session.Queues.Transaction().ExpectLock(held).Put("report", report).CommitAsync();
    }

    public static async Task ElectAsync(WetwareSession session)
    {
        await using var leadership = await session.Locks.Election("scheduler").CampaignAsync("https://10.0.0.7:8443");
    }

    public static async Task ObserveAsync(WetwareSession session)
    {
        await foreach (var leader in session.Locks.Election("scheduler").ObserveAsync())
        {
            Console.WriteLine(leader?.Owner ?? "no leader");
        }
    }

    public static async Task LimitAsync(WetwareSession session)
    {
        await using var permit = await session.Locks.AcquireAsync("exports", new LockOptions { Permits = 3 });
    }

    public static void RunOnce(IHostApplicationBuilder builder) =>
        builder.AddWetware().AddSingletonService<NightlyReport>("nightly-report");

    public static async Task AppendAsync(WetwareSession session)
    {
        var log = await session.Queues.OpenLogAsync("events");
        var offset = await log.AppendPooledAsync("opened"u8.ToArray());
        await log.AppendPooledAsync("closed"u8.ToArray(), expectedOffset: offset + 1);
        await foreach (var entry in log.FollowAsync(from: offset))
        {
            Console.WriteLine($"{entry.Offset}: {entry.Payload.Length} bytes");
        }
    }

    public static void Extend(WebApplicationBuilder builder)
    {
        builder.AddWetwareClient();
        builder.Services.AddWetwareCache().AddSession();
        builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeysToWetware();
    }

    public static async Task ConfigureAsync(WebApplicationBuilder builder, string[] addresses)
    {
        await using var client = await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default);
        builder.Configuration.AddWetwareKeys(client.Session.Keys, source => source.Prefix = "config/shop/");
        await builder.Build().RunAsync();
    }

    private sealed class NightlyReport : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
