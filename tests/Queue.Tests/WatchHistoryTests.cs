using System.Text;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>From any revision, a watcher gets all later changes, or learns that it has missed some.</summary>
public sealed class WatchHistoryTests
{
    private readonly List<(ulong Revision, string Key)> _changes = [];
    private Replica _replica = NewReplica();

    /// <summary>Revisions have one to three changes, so the edge of the history falls both between revisions and within them.</summary>
    [Fact]
    public void No_change_is_skipped_at_the_edge_of_the_history()
    {
        for (var step = 0; step < 60; step++)
        {
            Change(count: 1 + (step * 7 % 3), valueBytes: step * 37 % 300 * (QueueLimits.ValueBytesMax / 2_000));
            var known = CheckEachStart();

            // The latest revision always stays, and a history of this size has long since dropped the first.
            Assert.InRange(known, step < 40 ? 1UL : 2UL, _replica.Machine.Revision);
        }
    }

    [Fact]
    public void A_restored_replica_knows_no_change_before_its_snapshot()
    {
        Change(count: 2, valueBytes: 1);
        Change(count: 1, valueBytes: 1);
        var restored = NewReplica();
        restored.Machine.Restore(new BytesInMemory(_replica.Snapshot()));
        _replica = restored;
        Assert.Equal(3UL, CheckEachStart());
        Change(count: 2, valueBytes: 1);
        Assert.Equal(3UL, CheckEachStart());
    }

    private static Replica NewReplica() => new(new(MemoryPayloadFiles.Tiny with { HistoryBytes = QueueLimits.ValueBytesMax }));

    private void Change(int count, int valueBytes)
    {
        var keys = Enumerable.Range(_changes.Count, count).Select(static number => $"k/{number}").ToList();
        var reply = _replica.Do(
            QueueCommand.Transact([.. keys.Select(key => QueueOperation.Put(Encoding.UTF8.GetBytes(key), new byte[valueBytes]))])
        );
        Assert.Equal(QueueStatus.Ok, reply.Status);
        _changes.AddRange(keys.Select(key => (_replica.Machine.Revision, key)));
    }

    /// <returns>The first revision from which a watcher is served.</returns>
    private ulong CheckEachStart()
    {
        var known = ulong.MaxValue;
        for (var from = 1UL; from <= _replica.Machine.Revision + 1; from++)
        {
            var seen = Read(from);

            // A watcher of other keys waits only if nothing can have been missed.
            Assert.Equal(seen is null, _replica.Machine.HasChanges("other/"u8, from));
            Assert.Equal(from <= _replica.Machine.Revision, _replica.Machine.HasChanges("k/"u8, from));
            if (seen is null)
            {
                Assert.Equal(ulong.MaxValue, known);
                continue;
            }

            known = Math.Min(known, from);
            Assert.Equal(_changes.Where(change => change.Revision >= from), seen);
        }

        return known;
    }

    /// <returns>Null if the history does not reach back so far.</returns>
    private List<(ulong Revision, string Key)>? Read(ulong from)
    {
        var seen = new List<(ulong, string)>();
        do
        {
            var page = _replica.Ask(QueueQuery.Changes("k/"u8.ToArray(), from, bytesMax: QueueLimits.ValueBytesMax / 10));
            if (page.Status == QueueStatus.Compacted)
            {
                return null;
            }

            seen.AddRange(page.Keys.Select(static key => (key.Revision, ModelKeys.Text(key.Key))));
            Assert.True(page.Revision > from || from > _replica.Machine.Revision);
            from = page.Revision;
        } while (from <= _replica.Machine.Revision);

        return seen;
    }
}
