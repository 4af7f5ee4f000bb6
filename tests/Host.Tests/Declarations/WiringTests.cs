using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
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
        const string Remedy = "Repository needs Database; add it to the host's services";
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).AddQueue<int>("q").AddHandler<Worker>());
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
        const string Remedy = "takes the scoped service Database; give it only singletons";
        await FailsAsync(Remedy, static wetware => WithRepository(wetware).AddMachine<Dependent>("m").Services.AddScoped<Database>());
    }

    [Fact]
    public async Task The_runtime_is_missing()
    {
        await FailsAsync("needs a node; call AddWetware", static wetware => wetware.AddMachine<Seats>("seats"), hasNode: false);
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
    public Task A_handler_takes_a_machine_that_is_not_declared() =>
        FailsAsync("needs IRemoteMachine<Parcel, String, Int32>; declare it with AddMachine or AddMachineClient", static wetware =>
            wetware.AddQueue<int>("q").AddHandler<Booker>()
        );

    [Fact]
    public async Task A_snapshot_would_lose_a_field()
    {
        const string Outside = "is outside the machine's State";
        await FailsAsync($"Static.s_count {Outside}", static wetware => wetware.AddMachine<Static>("m"));
        await FailsAsync($"Forgetful._count {Outside}", static wetware => wetware.AddMachine<Forgetful>("m"));
        await FailsAsync($"Listing._all {Outside}", static wetware => wetware.AddMachine<Listing>("m"));
    }

    [Fact]
    public async Task The_options_of_the_application_would_lose_a_field()
    {
        var own = System.Text.Json.JsonSerializerOptions.Default;
        await FailsAsync("JSON does not restore Guarded.Count", wetware => wetware.UseJson(own).AddMachine<Of<Guarded>>("m"));
        await FailsAsync("JSON does not restore Hidden._count", wetware => wetware.UseJson(own).AddMachine<Of<List<Hidden>>>("m"));
        await FailsAsync("JSON does not restore Nested.Inner", wetware =>
            wetware.UseJson(own).AddMachine<Of<Dictionary<int, Nested>>>("m")
        );
    }

    [Fact]
    public void A_state_that_comes_back_from_json_is_accepted() => Assert.Equal(0UL, new Of<Sound>().Digest());

    [Fact]
    public void A_declaration_that_cannot_work_is_refused_at_once()
    {
        var wetware = new WetwareBuilder(new ServiceCollection());
        var queue = wetware.AddQueue<int>("q").AddHandler<Worker>();
        Assert.Throws<WetwareOptionsException>(() => wetware.AddQueue<int>("q"));
        Assert.Throws<WetwareOptionsException>(() => queue.AddHandler<Forwarder>());
        Assert.Throws<WetwareOptionsException>(() => wetware.AddQueue<int>("r", new() { DropsOldest = true }));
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

    private sealed class Worker(Repository repository) : BackgroundService, IMessageHandler<int>
    {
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

    private sealed class Booker(IRemoteMachine<Parcel, string, int> stock) : IMessageHandler<int>
    {
        public async ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) =>
            await stock.ExecuteAsync(new Parcel(message.Headers["item"]), cancellationToken);
    }

    private class Of<TState> : JsonMachine<TState, int, int, int>
        where TState : new()
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command) => 0;
    }

    private sealed class Static : Of<int>
    {
        private static int s_count;

        protected override int Apply(int command) => ++s_count;
    }

    private sealed class Forgetful : Of<int>
    {
        private int _count;

        protected override int Apply(int command) => ++_count;
    }

    private sealed class Listing : Of<int>
    {
        private readonly HashSet<int> _all = [];

        protected override int Apply(int command) => _all.Add(command) ? 1 : 0;
    }

    private sealed class Guarded
    {
        public int Count { get; private set; }
    }

    private sealed class Hidden
    {
        private int _count;

        public int Next() => ++_count;
    }

    private sealed class Nested
    {
        public Shelves Inner { get; } = new();
    }

    private sealed class Sound
    {
        private int _limit;

        public int Limit
        {
            get => _limit;
            set => _limit = Math.Max(0, value);
        }

        [JsonInclude]
        public int Count { get; private set; }

        [JsonIgnore]
        public int Cached { get; private set; }

        public int Constant { get; } = 5;

        public int Computed => 2 * Count;

        public List<Parcel> Parcels { get; } = [];

        public Dictionary<string, (int Count, DateTimeOffset? At)> Last { get; init; } = [];
    }

    [JsonSerializable(typeof(int))]
    private sealed partial class OnlyNumbers : JsonSerializerContext;
}
