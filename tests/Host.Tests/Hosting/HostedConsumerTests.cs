using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Hosting;

/// <summary>Consumers that a host runs.</summary>
public sealed class HostedConsumerTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private readonly Journal _journal = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task Each_message_has_its_own_scope_and_the_stop_waits_for_its_handler()
    {
        var queue = await Queues.OpenAsync("scoped", new QueueOptions(AttemptsMax: 1), Limit);
        await Queues
            .Transaction()
            .Publish(queue, new byte[2])
            .Publish(queue, new byte[] { 1 })
            .Publish(queue, new byte[] { 2 })
            .CommitAsync(Limit);
        var options = new HandlerOptions { DrainTimeout = TimeSpan.FromMinutes(10) };
        using var host = Build(wetware => wetware.AddQueue("scoped", serializer: new OneByte()).AddHandler<Handler>(options));
        await host.StartAsync(Limit);
        await _journal.Waits.Task.WaitAsync(Limit);

        var stopping = host.StopAsync(Limit);
        Assert.False(stopping.IsCompleted);
        _journal.Go.SetResult();
        await stopping;

        // The first is the trial at the start, and the second belongs to the payload that is no byte.
        Assert.Equal(["", "", "1", "2"], _journal.Disposed);
        Assert.True(await queue.StatsAsync(Limit) is { Acked: 2, Dead: 1, Leased: 0 });
    }

    [Fact]
    public async Task The_timeout_of_the_host_ends_the_drain_of_each_consumer()
    {
        using var host = Build(static wetware =>
        {
            wetware.AddQueue("created", serializer: new OneByte()).AddHandler<Handler>();
            wetware.AddQueue("awaited", serializer: new OneByte()).AddHandler<Handler>();
        });
        await host.StartAsync(Limit);
        var created = await Queues.OpenAsync("created", default, Limit);
        await created.PublishAsync(new byte[] { 1 }, default, Limit);
        await _journal.Handled.Task.WaitAsync(Limit);
        var awaited = await Queues.OpenAsync("awaited", default, Limit);
        await awaited.PublishAsync(new byte[] { 2 }, default, Limit);
        await _journal.Waits.Task.WaitAsync(Limit);

        await host.StopAsync(new CancellationToken(canceled: true));
        await Task.WhenAll(host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Select(static one => one.ExecuteTask!));
        Assert.Equal((1UL, 1UL), ((await created.StatsAsync(Limit)).Acked, (await awaited.StatsAsync(Limit)).Ready));
    }

    [Fact]
    public void Invalid_options_are_refused_at_the_registration() =>
        Assert.Throws<WetwareOptionsException>(() =>
            new WetwareBuilder(new ServiceCollection()).AddQueue<byte>("jobs").AddHandler<Handler>(new() { Concurrency = 0 })
        );

    private IHost Build(Action<WetwareBuilder> add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = TimeSpan.FromMinutes(10));
        add(new(builder.Services.AddSingleton(shared.Node.Session).AddSingleton(_journal)));
        return builder.Build();
    }

    private sealed class Journal
    {
        public ConcurrentQueue<string> Disposed { get; } = new();

        public TaskCompletionSource Handled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Waits { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Go { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>A handler that blocks on a message with the value 2, until the test lets it continue.</summary>
    private sealed class Handler(Journal journal) : IMessageHandler<byte>, IDisposable
    {
        private string _seen = "";

        public ValueTask HandleAsync(QueueMessage<byte> message, CancellationToken cancellationToken) =>
            HandleAsync(message.Value, cancellationToken);

        public void Dispose() => journal.Disposed.Enqueue(_seen);

        private async ValueTask HandleAsync(byte value, CancellationToken cancellationToken)
        {
            _seen += $"{value}";
            (value == 2 ? journal.Waits : journal.Handled).SetResult();
            await (value == 2 ? journal.Go.Task.WaitAsync(cancellationToken) : Task.CompletedTask);
        }
    }

    private sealed class OneByte : IPayloadSerializer<byte>
    {
        public void Serialize(byte value, IBufferWriter<byte> output) => output.Write([value]);

        public byte Deserialize(ReadOnlySpan<byte> payload) => payload is [var value] ? value : throw new FormatException("not one byte");
    }
}
