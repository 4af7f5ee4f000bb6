using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>Machines whose state is one object, and the messages of machines.</summary>
public sealed class JsonMachineTests
{
    [Fact]
    [Simulated]
    public async Task One_context_serves_a_machine_and_the_queue_that_gets_its_delayed_value()
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware =>
        {
            wetware.UseJson(AppJson.Default);
            wetware.AddMachine<Warehouse>("warehouse");
            wetware.AddQueue<Parcel>("inspections");
        });
        var client = await copies.StartAsync(static wetware => wetware.AddMachineClient<Parcel, string, int>("warehouse"));
        Assert.Equal(2, await host.Services.GetRequiredService<IRemoteMachine<Parcel, string, int>>().ExecuteAsync(new("tea", 2), Stop));
        Assert.Equal(2, await client.Services.GetRequiredService<IRemoteMachine<Parcel, string, int>>().QueryAsync("tea", Stop));
        await Eventually.TrueAsync(async () => (await copies.Queues.DescribeAsync("inspections", Stop)).Stats is { Delayed: 1, Ready: 0 });
    }

    [Fact]
    [Simulated]
    public async Task Messages_have_groups_priorities_and_headers_and_bad_options_stop_the_machine()
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware => wetware.AddMachine<Sender>("sender").AddQueue<Parcel>("out"));
        var sender = host.Services.GetRequiredService<IRemoteMachine<string, string, int>>();
        await sender.ExecuteAsync("first", Stop);
        await sender.ExecuteAsync("second", Stop);
        await Eventually.TrueAsync(async () => (await copies.Queues.DescribeAsync("out", Stop)).Stats.Accepted == 2);

        await foreach (var lease in (await copies.Queues.FindAsync("out", Stop)).ConsumeAsync(null, Stop))
        {
            Assert.Equal(
                ("""{"Item":"first","Count":1}""", 3, "b"),
                (Encoding.UTF8.GetString(lease.Payload.Span), lease.Priority, lease.Headers["a"])
            );

            // The second message waits for the first message of its group.
            Assert.Equal(1UL, (await lease.Queue.StatsAsync(Stop)).Leased);
            await lease.AckAsync(Stop);
            break;
        }

        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => sender.ExecuteAsync("delayed group", Stop));
        Assert.Contains("a message of a group cannot have a delay", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ClusterLevel.Seventh, 0)]
    [InlineData(ClusterLevel.Eighth, 1)]
    public void Options_need_level_8_and_survive_a_snapshot(int level, int messages)
    {
        var registration = new MachineRegistration("sender", static () => new Sender());
        var core = new MachineCore(registration);
        core.Apply(new(1), 1_000, new MachineRequest(MachineRequestKind.Switch, Number: 1) { Account = (uint)level }.Encode());
        core.Apply(new(2), 2_000, new MachineRequest(MachineRequestKind.Tick).Encode());
        using var snapshot = new MemoryStream();
        core.Capture(out _)(snapshot);
        snapshot.Position = 0;
        var loaded = MachineCore.Load(registration, snapshot);

        Assert.Equal((messages, core.Digest()), (loaded.Unpublished.Count, loaded.Digest()));
        Assert.All(loaded.Unpublished, static message =>
            Assert.Equal("B80B000000000000" + "0000000000000000" + "0000000000000000" + "00", Convert.ToHexString(message.Options.Span))
        );
    }

    [Fact]
    public void The_digest_ignores_order_and_new_properties_but_no_value()
    {
        var digest = DigestOf<Shelves>("""{"Counts":{"tea":1,"é":2}}""");
        Assert.Equal(digest, DigestOf<Shelves>("""{"Counts":{"é":2,"tea":1}}"""));
        Assert.Equal(digest, DigestOf<LaterShelves>("""{"Counts":{"tea":1,"é":2}}"""));
        Assert.NotEqual(digest, DigestOf<Shelves>("""{"Counts":{"tea":2,"é":1}}"""));
        Assert.NotEqual(digest, DigestOf<Shelves>("""{"Counts":{"tea":1}}"""));

        // Snapshots store the digest, so its value must never change.
        Assert.Equal(0xeb26f3e91db3727UL, digest);

        static ulong? DigestOf<TState>(string json)
            where TState : new()
        {
            IReplicatedMachine machine = new Holder<TState>();
            machine.Load(new MemoryStream(Encoding.UTF8.GetBytes(json)), 1);
            return machine.Digest();
        }
    }

    private sealed class LaterShelves
    {
        public Dictionary<string, int> Counts { get; set; } = [];

        public int Limit { get; set; } = 10;

        public DateTimeOffset Counted { get; set; }
    }

    private sealed class Holder<TState> : JsonMachine<TState, int, int, int>
        where TState : new()
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command) => 0;
    }

    private sealed class Sender : JsonMachine<int, string, string, int>
    {
        public override int Query(string query) => State;

        protected override int Apply(string command)
        {
            var options = new PublishOptions
            {
                Group = "customer",
                Priority = 3,
                Headers = new Dictionary<string, string> { ["a"] = "b" },
                Delay = TimeSpan.FromSeconds(command == "delayed group" ? 1 : 0),
            };
            Publish("out", new Parcel(command), options);
            return ++State;
        }

        protected override void OnVersion(int former) => Context.SetTimer("remind", DateTimeOffset.FromUnixTimeSeconds(2));

        protected override void OnTimer(string timer) => Publish("reminders", timer, new() { Delay = TimeSpan.FromSeconds(1) });
    }
}
