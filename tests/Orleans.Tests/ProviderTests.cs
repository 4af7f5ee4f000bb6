using System.Text;
using FsCheck.Fluent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Messaging;
using Orleans.Storage;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Orleans.Tests;

public class ProviderTests
{
    private static GrainId Cart => GrainId.Create("cart", "a/ü");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stale_or_oversized_write_leaves_the_state_as_it_was()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var silo = Providers.On(cluster.Session);
        var state = new GrainState<List<string>>(["tea"]);
        await silo.Storage.WriteStateAsync("items", Cart, state, Stop);
        foreach (var etag in new[] { null, "0", "99", "of-another-provider" })
        {
            var stale = new GrainState<List<string>>([]) { ETag = etag };
            await Assert.ThrowsAsync<InconsistentStateException>(() => silo.Storage.WriteStateAsync("items", Cart, stale, Stop));
            await Assert.ThrowsAsync<InconsistentStateException>(() => silo.Storage.ClearStateAsync("items", Cart, stale, Stop));
        }

        state.State = [Noise(5 << 20)];
        var failure = await Assert.ThrowsAsync<OrleansException>(() => silo.Storage.WriteStateAsync("items", Cart, state, Stop));
        Assert.Contains("4194304 after compression", failure.Message, StringComparison.Ordinal);
        await silo.Storage.ReadStateAsync("items", Cart, state, Stop);
        Assert.Equal(["tea"], state.State);
        await silo.Storage.ClearStateAsync("items", Cart, state, Stop);
        Assert.Empty(await cluster.Session.Keys.ListAsync("orleans/", Stop).ToListAsync(Stop));
    }

    [Fact]
    public async Task A_large_state_grows_and_shrinks_and_leaves_no_part_behind()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var silo = Providers.On(cluster.Session);
        var state = new GrainState<List<string>>([]);
        foreach (
            var (text, keys) in new[]
            {
                (new string('x', 300_000), 1),
                (Noise(900_000), 4),
                (Noise(300_000), 2),
                ("tea", 1),
                (Noise(600_000), 3),
            }
        )
        {
            var stale = new GrainState<List<string>>([text]) { ETag = state.ETag };
            state.State = [text];
            await silo.Storage.WriteStateAsync("items", Cart, state, Stop);
            await Assert.ThrowsAsync<InconsistentStateException>(() => silo.Storage.WriteStateAsync("items", Cart, stale, Stop));
            await silo.Storage.ReadStateAsync("items", Cart, stale, Stop);

            Assert.Equal((state.ETag, text), (stale.ETag, stale.State![0]));
            Assert.Equal(keys, await cluster.Session.Keys.ListAsync("orleans/", Stop).CountAsync(Stop));
        }

        await silo.Storage.ClearStateAsync("items", Cart, state, Stop);
        Assert.Empty(await cluster.Session.Keys.ListAsync("orleans/", Stop).ToListAsync(Stop));
    }

    [Fact]
    public async Task Keys_and_rows_keep_their_stored_format()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var silo = Providers.On(cluster.Session);
        var entry = Providers.Silo(2);
        entry.AddSuspector(Providers.Silo(4).SiloAddress, DateTime.UnixEpoch);
        await silo.Members.InsertRowAsync(entry, (await silo.Members.ReadAllAsync(Stop)).Version.Next(), Stop);
        await silo.Members.UpdateIAmAliveAsync(entry, Stop);
        await silo.Reminders.UpsertRow(
            new()
            {
                GrainId = Cart,
                ReminderName = "pay",
                StartAt = DateTime.UnixEpoch,
                Period = TimeSpan.FromDays(1),
            },
            Stop
        );
        await silo.Storage.WriteStateAsync(new string('n', 201), Cart, new GrainState<int>(5), Stop);
        var stored = await cluster.Session.Keys.ListAsync("orleans/", Stop).ToListAsync(Stop);
        var lineage = await cluster.Session.GetLineageAsync(Stop);
        Assert.Equal(
            $$"""
            orleans/default/members/default/_version 1
            orleans/default/members/default/heartbeat/127.0.0.1:1002@7 "1970-01-01T00:00:00.1234567Z"
            orleans/default/members/default/silo/127.0.0.1:1002@7 {"Address":"127.0.0.1:1002@7","Status":3,"ProxyPort":2,"HostName":"host","SiloName":"silo2","RoleName":"role","UpdateZone":1,"FaultZone":2,"StartTime":"1970-01-01T00:00:00.1234567Z","IAmAliveTime":"1970-01-01T00:00:00.1234567Z","Votes":[{"Voter":"127.0.0.1:1004@7","Time":"1970-01-01T00:00:00Z"}],"Incarnation":{{lineage[
                0
            ]}}}
            orleans/default/reminders/{{Cart.GetUniformHashCode():X8}}/cart/a%2F%C3%BC/pay {"GrainType":"Y2FydA==","GrainKey":"YS/DvA==","Name":"pay","StartAt":"1970-01-01T00:00:00Z","Period":"1.00:00:00"}
            orleans/default/state/cart/a%2F%C3%BC/%%291C4194382C6BD5C12B872660B0FB6D2316508D4632C9B289ED5928C2588B1B 5
            """,
            string.Join('\n', stored.Select(static key => $"{key.Key} {Encoding.UTF8.GetString(key.Value.Span)}")),
            ignoreLineEndingDifferences: true
        );

        // A row of release 0.4.0 names no incarnation.
        var old = Encoding.UTF8.GetString(stored[2].Value.Span).Split(",\"Incarnation")[0] + "}";
        var row = RowJson.Read<SiloRow>(stored[2] with { Value = Encoding.UTF8.GetBytes(old) });
        Assert.Equal((0UL, SiloStatus.Active), (row.Incarnation, row.SeenFrom(lineage).Status));
    }

    [Fact]
    public async Task A_client_finds_the_gateways_of_active_silos()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var silo = Providers.On(cluster.Session);
        foreach (var entry in new[] { Providers.Silo(0), Providers.Silo(2), Providers.Silo(4, SiloStatus.Dead) })
        {
            Assert.True(await silo.Members.InsertRowAsync(entry, (await silo.Members.ReadAllAsync(Stop)).Version.Next(), Stop));
        }

        using var client = new HostBuilder()
            .UseOrleansClient(one => one.UseWetwareClustering().Services.AddSingleton(cluster.Session))
            .Build();
        Assert.Equal(
            [new Uri("gwy.tcp://127.0.0.1:2/7")],
            await client.Services.GetRequiredService<IGatewayListProvider>().GetGatewaysAsync(Stop)
        );
    }

    [Fact]
    [Long]
    public async Task A_silo_stops_only_when_no_other_is_leaving()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var silo = Providers.On(cluster.Session, static options => options.Timeout = TimeSpan.FromMinutes(2));
        var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
        ActivatorUtilities.CreateInstance<ShutdownBarrier>(silo.Services).Participate(lifecycle);
        await lifecycle.OnStart(Stop);
        var keys = cluster.Session.Keys;
        var revision = await keys.PutAsync("orleans/default/leaving/other", new byte[1], cancellationToken: Stop);
        var stopping = lifecycle.OnStop(Stop);
        var changes = await keys.WatchAsync("orleans/", revision + 1, Stop)
            .Take(2)
            .ToListAsync(Stop)
            .AsTask()
            .WaitAsync(TimeSpan.FromMinutes(1), Stop);
        Assert.Equal([KeyChangeKind.Put, KeyChangeKind.Deleted], changes.Select(static change => change.Kind));
        Assert.False(stopping.IsCompleted);
        await keys.DeleteAsync("orleans/default/leaving/other", cancellationToken: Stop);
        await stopping.WaitAsync(TimeSpan.FromMinutes(1), Stop);
    }

    [Fact]
    [Long]
    public async Task Without_a_quorum_a_call_times_out()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var nodes = cluster.Nodes.ToArray();
        using var silo = Providers.On(nodes[0].Session, static options => options.Timeout = TimeSpan.FromMilliseconds(200));
        await cluster.KillAsync(nodes[1]);
        await cluster.KillAsync(nodes[2]);
        await Assert.ThrowsAsync<TimeoutException>(() => silo.Storage.WriteStateAsync("items", Cart, new GrainState<int>(1), Stop));
        await Assert.ThrowsAsync<TimeoutException>(() => silo.Members.ReadAllAsync(Stop));
    }

    [Fact]
    public void A_host_without_a_session_names_the_missing_call()
    {
        using var silo = new Providers(static silo => silo.UseWetware());
        Assert.Contains("AddWetwareClient", Assert.Throws<WetwareOptionsException>(() => silo.Storage).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_prefix_of_a_range_starts_each_of_its_hashes() =>
        Testing.Property.Check(
            from begin in Gen.Choose(-65_536, 65_536)
            from length in Gen.Choose(0, 65_536)
            from shifts in Gen.Choose(0, 16).Two()
            select new HashRange((uint)begin << shifts.Item1, ((uint)begin << shifts.Item1) + ((uint)length << shifts.Item2)),
            static range =>
            {
                Assert.InRange(range.Prefixes().Count(), 1, 17);
                uint[] hashes = [0, uint.MaxValue, range.Begin, range.Begin + 1, range.End, range.End - ((range.End - range.Begin) / 2)];
                Assert.All(hashes.Where(range.Contains), hash =>
                    Assert.Single(range.Prefixes(), prefix => $"{hash:X8}".StartsWith(prefix, StringComparison.Ordinal))
                );
            }
        );

    /// <summary>Text that takes so many bytes after compression.</summary>
    private static string Noise(int bytes)
    {
        var noise = new byte[bytes];
        new Random(1).NextBytes(noise);
        return Convert.ToBase64String(noise);
    }
}
