using System.Buffers;
using System.Text;
using System.Text.Json;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Machines without a digest, whose snapshots are JSON.</summary>
public sealed class LostPropertyTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"total":7}""", """{"sum":0}""", "total")]
    [InlineData("""{"next":7}""", """{"nextId":1}""", "next")]
    [InlineData("""{"ids":[3,4]}""", """{"numbers":[]}""", "ids")]
    [InlineData("""[{"id":1,"name":"a"},{"id":2,"name":"b"}]""", """[{"id":2,"title":null},{"id":1,"title":null}]""", "name")]
    [InlineData("\u000d{\"paid\":true}", "\u000e{\"done\":false}", "paid")]
    [InlineData("{\"a\":1}\n{\"b\":2}\n", "{\"a\":1}\n{\"c\":0}\n", "b")]
    [InlineData("""[{"allowed":false},{"allowed":true}]""", """[{"isAllowed":true},{"isAllowed":true}]""", "allowed")]
    [InlineData("""{"left":0}""", """{"remaining":10}""", "left")]
    [InlineData("""{"left":0}""", """{"remaining":0,"added":1}""", null)]
    [InlineData("""{"total":7}""", """{"sum":7}""", null)]
    [InlineData("""{"a":1,"b":2}""", """{ "b": 2, "a": 1, "added": 3 }""", null)]
    [InlineData("""{"a":1,"at":"10:00:01"}""", """{"a":1,"at":"10:00:02"}""", null)]
    [InlineData("""{"a":1,"unused":0,"note":""}""", """{"a":1}""", null)]
    public void Only_a_value_that_is_gone_with_its_name_counts_as_lost(string stored, string loaded, string? lost)
    {
        foreach (var chunkBytes in new[] { 3, 1_000 })
        {
            Assert.Equal(lost is null ? null : $"the property or key '{lost}'", Count(stored).FindLoss(Count(loaded)));

            JsonCensus Count(string text)
            {
                var census = new JsonCensus();
                Encoding.UTF8.GetBytes(text).Chunk(chunkBytes).ToList().ForEach(chunk => census.Add(chunk));
                Assert.True(census.IsJson);
                return census;
            }
        }
    }

    [Fact]
    public async Task A_build_that_renames_a_property_stops_at_the_snapshot_and_a_rollback_has_it()
    {
        var property = "Total";
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options.Hosting(() => new Tally(property, property)) with { SnapshotEntries = 50 },
            null,
            Limit
        );
        await cluster.Nodes[0].SaveAsync();
        var count = await cluster.Nodes[0].Session.SumAsync();

        await RestartAsync("Sum");
        var machine = await cluster
            .Nodes[0]
            .Session.UntilAsync(static one => one.Replicas is [{ Condition: ConditionKind.MachineSnapshotInvalid }]);
        Assert.Contains("has lost the property or key 'Total'", machine.Replicas[0].Trouble, StringComparison.Ordinal);

        await RestartAsync("Total");
        Assert.Equal(count, await cluster.Nodes[0].Session.SumAsync());

        async Task RestartAsync(string name)
        {
            await cluster.KillAsync(cluster.Nodes[0]);
            property = name;
            await cluster.RestartAsync(cluster.Nodes[0], Limit);
        }
    }

    [Fact]
    public async Task A_new_snapshot_that_its_own_build_does_not_read_whole_is_discarded()
    {
        await using var cluster = await TestCluster.StartAsync(
            1,
            static (options, _) => options.Hosting(static () => new Tally("Sum", "Total")) with { SnapshotEntries = 50 },
            null,
            Limit
        );
        var session = cluster.Nodes[0].Session;
        await session.UntilAsync(static one => one.Replicas is [{ Version: > 0, Condition: null }]);
        for (var i = 0; i < 70; i++)
        {
            await session.DoAsync("");
        }

        var machine = await session.UntilAsync(static one => one.Replicas is [{ Condition: ConditionKind.MachineSnapshotInvalid }]);

        Assert.Contains("has lost the property or key 'Sum'", machine.Replicas[0].Trouble, StringComparison.Ordinal);
        Assert.Equal("70", await session.SumAsync());
    }

    private sealed class Tally(string written, string read) : IReplicatedMachine
    {
        private long _count;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) => _count++;

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) =>
            answer.Write(JsonSerializer.SerializeToUtf8Bytes(_count));

        public void Save(Stream output, int version) =>
            JsonSerializer.Serialize(output, new Dictionary<string, long>(StringComparer.Ordinal) { [written] = _count });

        public void Load(Stream input, int version) =>
            _count = JsonSerializer.Deserialize<Dictionary<string, long>>(input)!.GetValueOrDefault(read);
    }
}
