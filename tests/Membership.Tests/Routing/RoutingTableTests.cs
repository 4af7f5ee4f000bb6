using Wetware.Core;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;
using Wetware.Testing;

namespace Wetware.Membership.Tests.Routing;

/// <summary>Compares the table with a simple model, and checks its documented guarantees.</summary>
public class RoutingTableTests
{
    [Fact]
    [Long]
    public void It_agrees_with_the_obviously_right_table_under_any_program() =>
        Property.Check(new TablePrograms(() => new TableRun()), cases: 200, steps: 150);

    [Fact]
    public void A_snapshot_that_moves_with_its_table_is_found_in_a_few_steps() =>
        // The shortest failing program: take a snapshot, add a peer, query the snapshot.
        Property.Finds(new TablePrograms(() => new MovingSnapshots()), stepsMax: 4);

    [Fact]
    public void A_record_counts_for_its_ttl_and_no_longer()
    {
        var table = new RoutingTable();
        table.Upsert(Peers.Record(1, ttl: 100), 1_000);
        Assert.False(table.TryExpire(1_099, out _));
        Assert.True(table.TryExpire(1_100, out var expired));
        Assert.Equal(Peers.Number(1), expired.Peer);
        Assert.Equal(0, table.Count);
        Assert.False(table.TryExpire(2_000, out _));
    }

    [Fact]
    public void A_renewed_record_counts_from_then_on()
    {
        var table = new RoutingTable();
        table.Upsert(Peers.Record(1, ttl: 100), 0);
        Assert.True(table.Renew(Peers.Number(1), 90));
        Assert.False(table.Renew(Peers.Number(2), 90));
        Assert.False(table.TryExpire(189, out _));
        Assert.True(table.TryExpire(190, out _));
    }

    [Fact]
    public void No_ttl_means_the_default_and_a_huge_one_the_limit()
    {
        var table = new RoutingTable();
        table.Upsert(Peers.Record(1, ttl: 0), 0);
        table.Upsert(Peers.Record(2, ttl: uint.MaxValue), 0);
        Assert.True(table.TryExpire(Limits.TtlMsDefault, out var first));
        Assert.Equal(Peers.Number(1), first.Peer);
        Assert.True(table.TryExpire(Limits.TtlMsMax, out _));
    }

    [Fact]
    public void A_full_table_refuses_strangers_and_still_updates_its_own()
    {
        var table = new RoutingTable(0, recordsMax: 2);
        Assert.Equal(UpsertResult.Added, table.Upsert(Peers.Record(1), 0));
        Assert.Equal(UpsertResult.Added, table.Upsert(Peers.Record(2), 0));
        Assert.Equal(UpsertResult.Full, table.Upsert(Peers.Record(3), 0));
        Assert.Equal(UpsertResult.Updated, table.Upsert(Peers.Record(1, seq: 2), 0));
        Assert.Equal(2, table.Count);
    }

    [Fact]
    public void A_stream_of_heartbeats_allocates_nothing()
    {
        var table = new RoutingTable();
        var records = Enumerable
            .Range(0, 1_000)
            .Select(n => Peers.Record(n, 1, (ulong)n, host: $"h{n}", meta: ["region=eu", $"n={n}"]))
            .ToArray();
        Renew(table, records, 1);
        var seq = 2UL;
        var rounds = new long[7];
        // The runtime itself allocates once when it recompiles a method.
        for (var round = 0; round < rounds.Length; round++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var end = seq + 48; seq < end; seq++)
            {
                Renew(table, records, seq);
            }

            rounds[round] = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.Equal(0, rounds.Order().ElementAt(rounds.Length / 2));
    }

    [Fact]
    public void Queries_allocate_nothing_and_neither_do_snapshots()
    {
        var table = new RoutingTable();
        Renew(table, [.. Enumerable.Range(0, 2_000).Select(n => Peers.Record(n, meta: [$"region=r{n % 3}"]))], 1);
        var queries = new[] { Query.All, Query.Match(IndexKey.Create(IndexKind.Meta, "region=r1", true)), Query.All.Reversed() };
        var seen = Count(table, queries);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var again = Count(table, queries);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal(seen, again);
    }

    [Fact]
    public void Stale_records_lookups_expiry_and_new_labels_allocate_nothing_either()
    {
        var table = new RoutingTable();
        PeerRecord[][] generations = [Make("a"), Make("b")];
        Cycle(table, generations, 1);
        Cycle(table, generations, 2);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 3UL; round < 10; round++)
        {
            Cycle(table, generations, round);
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        static PeerRecord[] Make(string mark) =>
            [
                .. Enumerable
                    .Range(0, 1_000)
                    .Select(n => Peers.Record(n, 1, (ulong)n, ttl: 1_000, host: $"{mark}{n}", meta: [$"region={mark}{n % 7}"])),
            ];
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(100_000)]
    [Long]
    public void A_snapshot_costs_nothing_and_the_change_after_it_one_path_of_copies(int count)
    {
        var table = new RoutingTable();
        for (var n = 0; n < count; n++)
        {
            table.Upsert(Peers.Record(n), 0);
        }

        Snapshot_and_renew(2);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var kept = table.Snapshot();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Snapshot_and_renew(3);
        // A change after a snapshot copies three tree nodes of the table's store. Their size is the same for a thousand records and for a
        // hundred thousand.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 8_192);
        Assert.True(kept.TryGet(Peers.Number(0), out var then));
        Assert.Equal(2UL, then.Seq);

        void Snapshot_and_renew(ulong seq)
        {
            _ = table.Snapshot();
            table.Upsert(Peers.Record(0) with { Seq = seq }, 0);
        }
    }

    private static void Cycle(RoutingTable table, PeerRecord[][] generations, ulong round)
    {
        var now = round * 10_000;
        var records = generations[round % 2];
        for (var i = 0; i < records.Length; i++)
        {
            var record = records[i] with { Seq = round * 10 };
            Require(table.Upsert(in record, now) == UpsertResult.Added);
            Require(table.Upsert(in record, now) == UpsertResult.Stale);
            Require(table.TryGet(record.Peer, out var found) && found.Seq == record.Seq);
            // Other labels, another host, another start.
            Require(
                table.Upsert(generations[(round + 1) % 2][i] with { Seq = (round * 10) + 1, Server = new ServerId(round) }, now)
                    == UpsertResult.Updated
            );
        }

        var expired = 0;
        while (table.TryExpire(now + 5_000, out _))
        {
            expired++;
        }

        Require(expired == records.Length && table.Count == 0);
    }

    /// <summary>An assertion without boxing.</summary>
    private static void Require(bool holds)
    {
        if (!holds)
        {
            Assert.Fail("the table gave a wrong answer");
        }
    }

    private static int Count(RoutingTable table, Query[] queries)
    {
        var count = 0;
        foreach (var query in queries)
        {
            foreach (ref readonly var record in table.Snapshot().Select(query))
            {
                count += record.Seq > 0 ? 1 : 0;
            }
        }

        return count;
    }

    private static void Renew(RoutingTable table, PeerRecord[] records, ulong seq)
    {
        foreach (ref readonly var record in records.AsSpan())
        {
            table.Upsert(record with { Seq = seq }, seq);
        }
    }

    private sealed class MovingSnapshots : TableRun
    {
        public override RoutingSnapshot Recall(int kept) => Table.Snapshot();
    }
}
