using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Core;
using Wetware.Host.Hosting;
using Wetware.Host.Tests.Hosting;

namespace Wetware.Host.Tests.Declarations;

/// <summary>Wrong wiring fails the start, with the remedy.</summary>
public sealed partial class WiringTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-wiring-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_handler_or_singleton_lacks_a_service()
    {
        const string Remedy = "Repository needs Wetware.Host.Tests.Declarations.WiringTests+Database; add it to the host's services";
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).AddQueue<int>("q").AddHandler<Worker>());
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).Services.AddQueueConsumer<Worker>("q"));
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).AddSingletonService<Worker>());
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).AddMachine<Dependent>("m"));
    }

    [Fact]
    public async Task A_handler_takes_a_queue_that_is_not_declared_or_not_the_only_one()
    {
        await FailsAsync("declare it with AddQueue", static wetware => wetware.AddQueue<int>("q").AddHandler<Forwarder>());
        await FailsAsync("choose one with [FromKeyedServices(\"a\")]", static wetware =>
        {
            wetware.AddQueue<int>("q").AddHandler<Forwarder>();
            wetware.AddQueue<Parcel>("a");
            wetware.AddQueue<Parcel>("b");
        });
    }

    [Fact]
    public async Task A_machine_takes_a_scoped_service()
    {
        const string Remedy = "takes the scoped service Wetware.Host.Tests.Declarations.WiringTests+Database; give it only singletons";
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).AddMachine<Dependent>("m").Services.AddScoped<Database>());
        await FailsAsync(Remedy, static wetware =>
            WithRepository(wetware).Services.AddScoped<Database>().AddWetwareMachine<Dependent>("m")
        );
    }

    [Fact]
    public async Task The_runtime_is_missing()
    {
        await FailsAsync(
            "needs a node; call AddWetware",
            static wetware => wetware.Services.AddWetwareMachine<Seats>("seats"),
            hasNode: false
        );
        await FailsAsync("needs a node or a client; call AddWetware", static wetware => wetware.AddQueue<int>("q"), hasNode: false);
    }

    [Fact]
    public Task A_name_differs_from_its_contract() =>
        FailsAsync("has the name 'seats' in its contract", static wetware => wetware.AddMachine<Seats>("seat"));

    [Fact]
    public async Task The_context_lacks_a_type()
    {
        const string Remedy = "list it with [JsonSerializable]";
        await FailsAsync(Remedy, static wetware => wetware.UseJson(OnlyNumbers.Default).AddQueue<Parcel>("q"));
        await FailsAsync(Remedy, static wetware => wetware.AddMachine<Warehouse>("m").UseJson(OnlyNumbers.Default));
    }

    [Fact]
    public void A_declaration_that_cannot_work_is_refused_at_once()
    {
        var wetware = new WetwareBuilder(new ServiceCollection());
        var queue = wetware.AddQueue<int>("q").AddHandler<Worker>();
        Assert.Throws<WetwareOptionsException>(() => wetware.AddQueue<int>("q"));
        Assert.Throws<WetwareOptionsException>(() => queue.AddHandler<Forwarder>());
        Assert.Throws<WetwareOptionsException>(() => wetware.AddQueue<int>("r", new() { DeadLetters = "q" }));
        Assert.Throws<WetwareOptionsException>(() => wetware.AddQueue<int>("s").AddHandler<Worker>(new() { Timeout = TimeSpan.Zero }));
    }

    private static WetwareBuilder WithRepository(WetwareBuilder wetware)
    {
        wetware.Services.AddTransient<Repository>();
        return wetware;
    }

    private async Task FailsAsync(string remedy, Action<WetwareBuilder> declare, bool hasNode = true)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        declare(hasNode ? builder.AddWetware(options => options with { DataFolder = _folder }) : new(builder.Services));
        using var host = builder.Build();
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Copies.Stop));
        Assert.Contains(remedy, failure.Message, StringComparison.Ordinal);
    }

    private sealed class Database;

    private sealed record Repository(Database Database);

    private sealed class Worker(Repository repository) : BackgroundService, IQueueHandler, IMessageHandler<int>
    {
        public ValueTask HandleAsync(QueueMessage message, CancellationToken cancellationToken) => default;

        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) => default;

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.FromResult(repository);
    }

    private sealed class Forwarder(IMessageQueue<Parcel> parcels) : IMessageHandler<int>
    {
        public async ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) =>
            await parcels.PublishAsync(new("tea", message.Value), default, cancellationToken);
    }

    private sealed class Dependent(Repository repository) : JsonMachine<int, int, int, bool>
    {
        public override bool Query(int query) => repository.Database is not null;

        protected override bool Apply(int command) => true;
    }

    [JsonSerializable(typeof(int))]
    private sealed partial class OnlyNumbers : JsonSerializerContext;
}
