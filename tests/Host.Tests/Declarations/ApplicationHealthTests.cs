using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Protocol.Health;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>The health checks cover an application's consumers and singleton services.</summary>
[Simulated]
public sealed class ApplicationHealthTests : IAsyncDisposable
{
    private readonly Copies _copies = new();
    private readonly StrongBox<bool> _isBroken = new(value: true);

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Fact]
    public async Task A_handler_that_cannot_be_constructed_stops_the_rollout_and_costs_no_attempt()
    {
        var host = await _copies.StartAsync(wetware =>
        {
            wetware.Services.AddSingleton(_isBroken);
            wetware.AddQueue<int>("jobs", new() { AttemptsMax = 1 }).AddHandler<Fragile>();
        });
        var jobs = await _copies.Queues.OpenAsync("jobs", new(AttemptsMax: 1), Stop);
        await jobs.PublishAsync("1"u8, default, Stop);
        await UntilAsync(host, HealthStatus.Unhealthy, "IOException: no database");
        await Task.Delay(TimeSpan.FromSeconds(5), Stop);
        Assert.Equal(ConditionKind.ConsumerFailing, Assert.Single(_copies.Node.Conditions).Kind);
        Assert.False(_copies.Node.IsReady);
        Assert.Equal(HealthStatus.Degraded, (await CheckAsync(host, "traffic")).Status);
        Assert.True(await jobs.StatsAsync(Stop) is { Ready: 1, Dead: 0 });

        _isBroken.Value = false;
        await UntilAsync(host, HealthStatus.Healthy);
        await Eventually.TrueAsync(async () => (await jobs.StatsAsync(Stop)).Acked == 1);
    }

    [Fact]
    public async Task A_deleted_queue_is_an_error_that_leaves_running_copies_ready()
    {
        _isBroken.Value = false;
        var host = await _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(_isBroken);
            wetware.AddQueue<int>("jobs").AddHandler<Fragile>();
        });
        await _copies.Queues.DeleteAsync("jobs", Stop);
        await UntilAsync(host, HealthStatus.Degraded, "there is no queue 'jobs'");
        Assert.True(_copies.Node.Conditions is [{ Kind: ConditionKind.ConsumerFailing, Severity: ConditionSeverity.Error }]);

        await _copies.Queues.OpenAsync("jobs", default, Stop);
        await UntilAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task A_singleton_in_a_crash_loop_stops_the_rollout()
    {
        var host = await _copies.StartAsync(wetware => wetware.AddSingletonService<Crashing>("job").Services.AddSingleton(_isBroken));
        await UntilAsync(host, HealthStatus.Unhealthy, "singleton 'job' does not work: IOException: a bug");
        for (var i = 0; i < 20; i++)
        {
            await Task.Delay(TimeSpan.FromSeconds(3), Stop);
            Assert.False(_copies.Node.IsReady);
        }

        _isBroken.Value = false;
        await UntilAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_singleton_that_cannot_be_constructed_shows_on_a_copy_without_its_lock()
    {
        await _copies.StartReadyAsync();
        await using var held = await _copies.Node.Session.Locks.AcquireAsync("job", null, Stop);
        var host = await _copies.StartAsync(wetware => wetware.AddSingletonService<Fragile>("job").Services.AddSingleton(_isBroken));
        await UntilAsync(host, HealthStatus.Unhealthy, "no database");
        _isBroken.Value = false;
        await UntilAsync(host, HealthStatus.Healthy);
    }

    private sealed class Fragile : BackgroundService, IMessageHandler<int>
    {
        public Fragile(StrongBox<bool> isBroken)
        {
            if (isBroken.Value)
            {
                throw new IOException("no database");
            }
        }

        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) => default;

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class Crashing(StrongBox<bool> isBroken) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            isBroken.Value ? throw new IOException("a bug") : Task.Delay(Timeout.Infinite, stoppingToken);
    }
}
