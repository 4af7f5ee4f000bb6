using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>
/// The first copy of a new build must run its singleton service before the copy reports ready. In these tests, each service class stands
/// for one build.
/// </summary>
[Simulated]
[NeedsVirtualTime]
public sealed class SingletonCanaryTests : IAsyncDisposable
{
    private const string BuildsKey = "declarations/singletons/job";

    private readonly Copies _copies = new();
    private readonly Runs _runs = new();

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Fact]
    public async Task A_service_that_throws_stops_the_rollout_at_its_first_copy_and_returns_to_the_working_build()
    {
        await StartEarlierAsync(copies: 3);
        _runs.IsLaterBroken = true;
        var first = await StartAsync<Later>();
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(first)).Status);
            await Task.Delay(TimeSpan.FromSeconds(2), Stop);
        }

        await UntilAsync(first, HealthStatus.Unhealthy, "singleton 'job' does not work: IOException: a bug");
        await Eventually.TrueAsync(() => _runs.Current == typeof(Earlier));
        Assert.InRange(_runs.Count, 2, 6);

        // The failure may have had a cause outside the build, so the new build is tried again later.
        _runs.IsLaterBroken = false;
        await Task.Delay(TimeSpan.FromMinutes(5), Stop);
        await UntilAsync(first, HealthStatus.Healthy);
        Assert.Equal(typeof(Later), _runs.Current);
    }

    [Fact]
    [Long]
    public async Task A_service_that_works_moves_once_in_a_rollout()
    {
        await StartEarlierAsync(copies: 2);
        await UntilAsync(await StartAsync<Later>(), HealthStatus.Healthy);
        Assert.Equal(typeof(Later), _runs.Current);

        await UntilAsync(await StartAsync<Later>(), HealthStatus.Healthy);
        await UntilAsync(await StartAsync<Earlier>(), HealthStatus.Healthy);
        await Task.Delay(TimeSpan.FromMinutes(2), Stop);
        Assert.Equal((typeof(Later), 2), (_runs.Current, _runs.Count));
    }

    [Fact]
    public async Task A_failure_in_a_build_that_has_worked_leaves_all_copies_ready()
    {
        IHost[] hosts = [await StartAsync<Later>(), await StartAsync<Later>(), await StartAsync<Later>()];
        await Task.Delay(TimeSpan.FromMinutes(1), Stop);
        _runs.IsLaterBroken = true;
        _runs.Outage.SetException(new IOException("a bug"));
        for (var i = 0; i < 60; i++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), Stop);
            Assert.NotEqual(HealthStatus.Unhealthy, (await CheckAsync(hosts[i % hosts.Length])).Status);
        }

        await Task.WhenAll(hosts.Select(static host => UntilAsync(host, HealthStatus.Degraded, "IOException: a bug")));
    }

    [Fact]
    public async Task A_holder_that_does_not_yield_delays_a_rollout_but_does_not_stop_it()
    {
        await _copies.StartReadyAsync();
        await using var held = await _copies.Node.Session.Locks.AcquireAsync("job", null, Stop);
        await _copies.Node.Session.Keys.PutAsync(BuildsKey, "an earlier build"u8.ToArray(), cancellationToken: Stop);

        var later = await StartAsync<Later>();
        await Task.Delay(TimeSpan.FromSeconds(50), Stop);
        await UntilAsync(later, HealthStatus.Unhealthy, "singleton 'job' is starting");
        await UntilAsync(later, HealthStatus.Healthy);
        Assert.Equal(0, _runs.Count);
    }

    private async Task StartEarlierAsync(int copies)
    {
        for (var i = 0; i < copies; i++)
        {
            await UntilAsync(await StartAsync<Earlier>(), HealthStatus.Healthy);
        }

        await Eventually.TrueAsync(async () => await _copies.Node.Session.Keys.GetAsync(BuildsKey, Stop) is not null);
        Assert.Equal(1, _runs.Count);
    }

    private Task<IHost> StartAsync<TService>()
        where TService : class, IHostedService =>
        _copies.StartAsync(wetware => wetware.AddSingletonService<TService>("job").Services.AddSingleton(_runs));

    private sealed class Runs
    {
        private Type? _current;
        private int _count;

        public Type? Current => Volatile.Read(ref _current);

        public int Count => Volatile.Read(ref _count);

        public bool IsLaterBroken { get; set; }

        public TaskCompletionSource Outage { get; } = new();

        public async Task RunAsync(Type build, CancellationToken stop)
        {
            Assert.Null(Interlocked.Exchange(ref _current, build));
            Interlocked.Increment(ref _count);
            try
            {
                await Outage.Task.WaitAsync(stop);
            }
            finally
            {
                Volatile.Write(ref _current, null);
            }
        }
    }

    private sealed class Earlier(Runs runs) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => runs.RunAsync(GetType(), stoppingToken);
    }

    private sealed class Later(Runs runs) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            runs.IsLaterBroken ? throw new IOException("a bug") : runs.RunAsync(GetType(), stoppingToken);
    }
}
