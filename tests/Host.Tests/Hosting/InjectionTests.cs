using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Host.Tests.Locks;
using ISeats = Wetware.Client.IRemoteMachine<Wetware.Host.Tests.Hosting.SeatCommand, Wetware.Host.Tests.Hosting.CountSeats, object>;

namespace Wetware.Host.Tests.Hosting;

/// <summary>What a container provides, and what a test can replace.</summary>
public sealed class InjectionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-inject-").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_handler_runs_without_a_cluster()
    {
        var message = new QueueMessage<int>(17);
        await new WaitingList(new SoldOut()).HandleAsync(message, CancellationToken.None);
        Assert.Equal(LeaseState.Nacked, message.Lease.State);
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await message.Lease.AckAsync(Stop));

        var raw = new QueueMessage(new byte[2], new Dictionary<string, string> { ["a"] = "b" }, attempts: 3, offset: 4, queueName: "q");
        Assert.Equal((2, "b", 3U, 4UL, "q"), (raw.Payload.Length, raw.Headers["a"], raw.Attempts, raw.Offset, raw.QueueName));
        Assert.Throws<InvalidOperationException>(() => raw.Queue);
    }

    [Fact]
    public async Task Hosts_take_later_configuration_and_provide_the_clients()
    {
        var builder = Builder();
        builder.Configuration["Wetware:DataFolder"] = Path.Combine(_folder, "real");
        builder.AddWetware().AddMachine<Seats>("seats");
        builder.Configuration["Wetware:DataFolder"] = Path.Combine(_folder, "test");
        using var node = builder.Build();
        await node.StartAsync(Stop);
        Assert.Equal("test", Path.GetFileName(Assert.Single(Directory.GetDirectories(_folder))));

        builder = Builder();
        builder.AddWetwareClient().Services.AddWetwareMachineClient(Seats.Contract);
        builder.Configuration["Wetware:Join:0"] = node.Services.GetRequiredService<WetwareNode>().Addresses[0].ToString();
        using var client = builder.Build();
        await client.StartAsync(Stop);

        var local = node.Services.GetRequiredService<ISeats>();
        var remote = client.Services.GetRequiredKeyedService<RemoteMachine<SeatCommand, CountSeats, object>>("seats");
        var wrong = await Assert.ThrowsAnyAsync<Core.WetwareException>(() => remote.ExecuteAsync(new Book(-1), Stop));
        Assert.EndsWith("the reply is Guid, and not the declared Booking", wrong.Message, StringComparison.Ordinal);
        Assert.Equal(3, (await local.ExecuteAsync(new Book(3), Stop))!.Seat);
        Assert.Null(await remote.ExecutePooledAsync(new Book(3), Stop));
        Assert.Equal(1, await remote.QueryAsync(new CountSeats(), Stop));
        Assert.True(await remote.ExecuteAsync(new Cancel(3), "key", Stop) && await local.ExecuteAsync(new Cancel(3), "key", Stop));
        await Assert.ThrowsAsync<ArgumentException>(() => local.ExecuteAsync(new CountSeats(), Stop));

        var queues = client.Services.GetRequiredService<IQueueClient>();
        await using (var held = await client.Services.GetRequiredService<ILockClient>().AcquireAsync("job", cancellationToken: Stop))
        {
            var queue = await queues.OpenAsync("q", cancellationToken: Stop);
            await queues.Transaction().ExpectLock(held.Lease).Publish(queue, new byte[1]).Put("k", new byte[1]).CommitAsync(Stop);
        }

        Assert.NotNull(await node.Services.GetRequiredService<IKeyClient>().GetAsync("k", Stop));
    }

    [Fact]
    public void Machines_of_one_type_are_told_apart_by_their_names()
    {
        var builder = Builder();
        builder.AddWetware(options => options with { DataFolder = _folder }).AddMachine<Seats>("a").AddMachine<Seats>("b");
        using var host = builder.Build();
        Assert.NotSame(host.Services.GetRequiredKeyedService<ISeats>("a"), host.Services.GetRequiredKeyedService<ISeats>("b"));
        Assert.Contains(
            "'a', 'b'",
            Assert.Throws<InvalidOperationException>(host.Services.GetRequiredService<ISeats>).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_singleton_gets_each_step_of_its_lifecycle_even_if_one_fails()
    {
        using var lab = new LockLab();
        var steps = new System.Collections.Concurrent.ConcurrentQueue<string>();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var builder = Builder();
        builder.Services.AddSingleton(lab.Connect().Locks).AddSingleton<Func<string, Task>>(StepAsync);
        new WetwareBuilder(builder.Services).AddSingletonService<Stepper>();
        using var host = builder.Build();
        await host.StartAsync(Stop);
        await started.Task.WaitAsync(TimeSpan.FromMinutes(2), Stop);
        await host.StopAsync(Stop);
        Assert.Equal(["starting", "start", "started", "stopping", "stop", "stopped"], steps);

        Task StepAsync(string name)
        {
            steps.Enqueue(name);
            _ = name == "started" && started.TrySetResult();
            return name == "stopping" ? throw new InvalidOperationException() : Task.CompletedTask;
        }
    }

    private static HostApplicationBuilder Builder()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection();
        return builder;
    }

    private sealed class SoldOut : ISeats
    {
        public Task<object> ExecuteAsync(SeatCommand command, string? idempotencyKey, CancellationToken cancellationToken = default) =>
            Task.FromResult<object>(null!);

        public Task<object> QueryAsync(CountSeats query, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public Task<object> QueryStaleAsync(CountSeats query, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }

    private sealed class Stepper(Func<string, Task> step) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => step("starting");

        public Task StartAsync(CancellationToken cancellationToken) => step("start");

        public Task StartedAsync(CancellationToken cancellationToken) => step("started");

        public Task StoppingAsync(CancellationToken cancellationToken) => step("stopping");

        public Task StopAsync(CancellationToken cancellationToken) => step("stop");

        public Task StoppedAsync(CancellationToken cancellationToken) => step("stopped");
    }
}
