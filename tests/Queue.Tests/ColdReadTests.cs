using Wetware.Fuzz.Raft;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public sealed class ColdReadTests
{
    [Theory]
    [InlineData(20)]
    [InlineData(2_000)]
    public void A_get_leaves_the_disk_to_its_caller(int valueBytes)
    {
        using var machine = new QueueMachine(MemoryPayloadFiles.Tiny);
        var queries = new ColdQueries(machine);
        var replica = new Replica(machine) { Query = queries.Answer };
        var values = Enumerable.Range(1, 200).Select(i => Enumerable.Repeat((byte)i, valueBytes).ToArray()).ToList();
        replica.Do(QueueCommand.RaiseLevel(ClusterLevel.Max));
        values.ForEach(value => replica.Do(QueueCommand.Transact([QueueOperation.Put(value.AsMemory(0, 4), value)])));
        Assert.All(values, value => Assert.Equal(value, replica.Ask(QueueQuery.Get(value.AsMemory(0, 4))).Keys[0].Value.ToArray()));
        Assert.InRange(queries.Reads, 20, 3 * values.Count);
    }
}
