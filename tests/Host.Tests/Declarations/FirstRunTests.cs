using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Host.Hosting;
using Wetware.Testing;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>The start of a host, as a developer and a test see it.</summary>
[Simulated]
public sealed class FirstRunTests : IDisposable
{
    private readonly Warnings _warnings = new();

    public void Dispose() => _warnings.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_publish_before_the_start_is_handled_and_a_test_gets_the_exception_of_the_handler(bool isClient)
    {
        var calls = 0;
        var builder = NewBuilder(("Wetware:Join", "127.0.0.1:1"));
        builder
            .Services.UseTemporaryNode()
            .AddSingleton(new Func<QueueMessage<Parcel>, ValueTask>(_ => ++calls == 1 ? throw new IOException("once") : default));
        (isClient ? builder.AddWetwareClient() : builder.AddWetware()).AddQueue<Parcel>("parcels").AddHandler<ParcelHandler>();
        using var host = builder.Build();
        var queue = host.Services.GetRequiredService<IMessageQueue<Parcel>>();
        await queue.PublishAsync(new("tea"), default, Stop);
        await queue.PublishAsync(new("tomorrow"), new() { Delay = TimeSpan.FromDays(1) }, Stop);
        var early = await Assert.ThrowsAsync<TimeoutException>(() => host.Services.WaitForIdleHandlersAsync(TimeSpan.FromSeconds(1), Stop));
        Assert.Contains("queue 'parcels' has 1 ready", early.Message, StringComparison.Ordinal);

        await host.StartAsync(Stop);
        await Assert.ThrowsAsync<IOException>(() => host.Services.WaitForIdleHandlersAsync(null, Stop));
        await host.Services.WaitForIdleHandlersAsync(null, Stop);
        Assert.Equal(2, calls);
        await host.StopAsync(Stop);
    }

    [Fact]
    public async Task Two_test_hosts_share_nothing_log_no_warning_and_leave_no_folder()
    {
        var folders = await Task.WhenAll(RunAsync(), RunAsync());
        Assert.DoesNotContain(folders, Directory.Exists);
        Assert.Empty(_warnings.Lines);

        async Task<string> RunAsync()
        {
            var builder = NewBuilder(("Wetware:Listen", "127.0.0.1:8822"));
            builder.Services.UseTemporaryNode();
            builder.AddWetware().AddMachine<Countdown>("countdown").AddQueue<int>("steps").AddHandler<Stepper>();
            using var host = builder.Build();
            await host.StartAsync(Stop);
            await host.Services.GetRequiredService<IMessageQueue<int>>().PublishAsync(3, default, Stop);
            await host.Services.WaitForIdleHandlersAsync(null, Stop);
            Assert.Equal(3, await host.Services.GetRequiredService<IRemoteMachine<int, int, int>>().QueryAsync(0, Stop));
            await host.StopAsync(Stop);
            return host.Services.GetRequiredService<WetwareNode>().Options.DataFolder;
        }
    }

    [Theory]
    [InlineData("ww", true)]
    [InlineData("shop", false)]
    public void An_older_entry_point_refuses_the_keys_that_have_no_effect(string actual, bool isRefused)
    {
        using var host = NewBuilder(("Wetware:Namespace", "shop"), ("Wetware:OfTheApplication", "1")).Build();

        var failure = Record.Exception(() => SectionCheck.Run(WetwareOptions.Default with { Namespace = actual }, host.Services));

        Assert.Equal(isRefused, failure is not null);
        Assert.Equal(isRefused, failure?.Message.Contains("so 'Wetware:Namespace' has no effect", StringComparison.Ordinal) == true);
    }

    private HostApplicationBuilder NewBuilder(params (string Key, string? Value)[] settings)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(settings.Select(static one => KeyValuePair.Create(one.Key, one.Value)));
        builder.Services.AddSingleton<ILoggerFactory>(_warnings);
        return builder;
    }

    private sealed class Steps
    {
        public int Count { get; set; }
    }

    /// <summary>Publishes the next lower number, so that the work passes between a handler and a machine.</summary>
    private sealed class Countdown : JsonMachine<Steps, int, int, int>
    {
        public override int Query(int query) => State.Count;

        protected override int Apply(int command)
        {
            if (command > 1)
            {
                Context.Publish("steps", System.Text.Encoding.UTF8.GetBytes($"{command - 1}"));
            }

            return ++State.Count;
        }
    }

    private sealed class Stepper(IRemoteMachine<int, int, int> machine) : IMessageHandler<int>
    {
        public async ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) =>
            await machine.ExecuteAsync(message.Value, cancellationToken);
    }
}
