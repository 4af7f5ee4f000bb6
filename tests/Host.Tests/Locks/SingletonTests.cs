using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;

namespace Wetware.Host.Tests.Locks;

/// <summary>Two hosts with the same singleton, on a fake clock.</summary>
public sealed class SingletonTests : IDisposable
{
    private readonly LockLab _lab = new();
    private readonly Channel<Job> _started = Channel.CreateUnbounded<Job>();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(2));

    private CancellationToken Stop => _patience.Token;

    public void Dispose()
    {
        _patience.Dispose();
        _lab.Dispose();
    }

    [Fact]
    public async Task It_moves_after_its_host_has_stopped_it()
    {
        var (a, b) = (_lab.Connect(), _lab.Connect());
        using var first = await StartAsync(a);
        var job = await _started.Reader.ReadAsync(Stop);
        using var second = await StartAsync(b);
        await _lab.UntilAsync(() => b.Watches == 1, Stop);

        var stopping = first.StopAsync(Stop);
        await job.Told.Task.WaitAsync(Stop);
        _lab.Advance(30);
        Assert.Equal([job.Held.Lease], await b.Locks.GetHoldersAsync("job", Stop));
        job.End.SetResult();
        await stopping;

        var next = await _started.Reader.ReadAsync(Stop);
        Assert.True(next.Held.FencingToken > job.Held.FencingToken);
        next.End.SetResult();
        await second.StopAsync(Stop);
        Assert.Empty(await b.Locks.GetHoldersAsync("job", Stop));
    }

    [Fact]
    public async Task It_stops_before_its_lock_expires_and_returns_as_a_new_object()
    {
        var a = _lab.Connect();
        using var host = await StartAsync(a);
        var job = await _started.Reader.ReadAsync(Stop);
        a.IsCut = true;
        _lab.Advance(12);
        await job.Told.Task.WaitAsync(Stop);
        Assert.Equal([job.Held.Lease], await _lab.Connect().Locks.GetHoldersAsync("job", Stop));

        a.IsCut = false;
        job.End.SetResult();
        var next = await _started.Reader.ReadAsync(Stop);
        Assert.NotSame(job, next);
        Assert.True(job.IsDisposed);
        next.End.SetResult();
        await host.StopAsync(Stop);
    }

    [Fact]
    public async Task It_moves_when_it_throws_and_its_host_goes_on()
    {
        var b = _lab.Connect();
        using var first = await StartAsync(_lab.Connect());
        var job = await _started.Reader.ReadAsync(Stop);
        using var second = await StartAsync(b);
        await _lab.UntilAsync(() => b.Watches == 1, Stop);
        job.End.SetException(new InvalidOperationException("a bug"));

        var next = await _started.Reader.ReadAsync(Stop);
        Assert.Same(second.Services.GetService<LockClient>(), next.Locks);
        Assert.False(first.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        await first.StopAsync(Stop);
        next.End.SetResult();
        await second.StopAsync(Stop);
    }

    [Fact]
    public void A_second_registration_is_refused() =>
        Assert.Throws<InvalidOperationException>(static () =>
            new WetwareBuilder(new ServiceCollection()).AddSingletonService<Job>().AddSingletonService<Job>()
        );

    private async Task<IHost> StartAsync(LockLab.Connection connection)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateOnBuild = true, ValidateScopes = true }));
        builder.Services.AddSingleton(connection.Locks).AddSingleton(_started.Writer);
        new WetwareBuilder(builder.Services).AddSingletonService<Job>("job");
        var host = builder.Build();
        await host.StartAsync(Stop);
        return host;
    }

    private sealed class Job(LockHandle held, LockClient locks, ChannelWriter<Job> started) : BackgroundService
    {
        public LockHandle Held => held;

        public LockClient Locks => locks;

        /// <summary>Completes when it is asked to stop.</summary>
        public TaskCompletionSource Told { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>It runs until the test completes this.</summary>
        public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsDisposed { get; private set; }

        public override void Dispose()
        {
            IsDisposed = true;
            base.Dispose();
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await using var told = stoppingToken.Register(Told.SetResult);
            started.TryWrite(this);
            await End.Task;
        }
    }
}
