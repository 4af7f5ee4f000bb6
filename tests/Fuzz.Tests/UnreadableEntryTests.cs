using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Fuzz.Programs;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Linearizability;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Tests;

/// <summary>The disk of a running node fails to read an entry.</summary>
public sealed class UnreadableEntryTests
{
    [Fact]
    public void The_rest_of_the_turn_does_not_run()
    {
        var disk = new SimulatedDisk(seed: 1);
        using var log = WriteAheadLog.Open(
            disk,
            new LogOptions
            {
                Identity = new(1, new(1), 1),
                SegmentBytes = 64 << 10,
                SectorBytes = 512,
                CacheBytes = 0,
            }
        );
        var group = log.Group(new(1));
        group.Append([new Entry(new Term(1), new LogIndex(1), EntryType.Normal, new byte[100])]);
        log.Commit();
        using var output = log.Snapshots.Begin(group.Id, new(new(1), new(1), ConfState.OfVoters(new NodeId(1))));
        var snapshot = output.Complete();
        var writer = new LogWriter(log, work: null!, NullLogger.Instance);
        Action read = () => group.Entries(new(1), new(2), ulong.MaxValue, new EntryBuffer());
        Action adopt = () => writer.Offer(group.Id, snapshot, default);
        var last = new RaftEvent(RaftEventKind.Call, group.Id) { Subject = adopt };
        List<RaftEvent> arrived = [last with { Subject = read }, last];
        _ = disk.CorruptAtRest(static _ => true, chance: 1);

        Assert.Throws<LogDamagedException>(() => new RaftGroups().Turn(writer, new PeerQueues(null!), arrived, isTick: false, now: 0));

        Assert.Equal([last], arrived);
    }

    /// <summary>A read fails between two turns of the leader's loop, and the next turn begins with a finished snapshot.</summary>
    [Fact]
    public void The_node_stops_for_its_repair_before_it_adopts_a_snapshot()
    {
        QueueCall<long>[][] calls =
        [
            [QueueCall<long>.Enqueue(1)],
            [QueueCall<long>.Dequeue(), QueueCall<long>.Enqueue(102)],
        ];
        Assert.Null(ProgramRun.OfQueue(new(1526729947, calls)));
    }
}
