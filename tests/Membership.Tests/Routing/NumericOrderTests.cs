using System.Globalization;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;

namespace Wetware.Membership.Tests.Routing;

/// <summary>Queries whose result is sorted by a number.</summary>
public sealed class NumericOrderTests
{
    private static readonly Gen<string> s_value = Gen.OneOf(
        Gen.Choose(-120, 120).Select(static n => n.ToString(CultureInfo.InvariantCulture)),
        Gen.Choose(-1200, 1200).Select(static n => (n / 100m).ToString(CultureInfo.InvariantCulture)),
        Gen.Elements(
            "0",
            "-0",
            "+1",
            "01",
            "1.0",
            "1.10",
            "1.9",
            ".5",
            "1.",
            "1GiB",
            "x",
            "",
            "m=1",
            "79228162514264337593543950335",
            "-0.0000000000000000000000000001",
            "1.00000000000000000000000000000001"
        )
    );

    private static readonly Gen<Change> s_change =
        from peer in Gen.Choose(0, 60)
        from count in Gen.Elements(0, 1, 1, 1, 2, 3)
        from labels in Gen.ArrayOf(
            from name in Gen.Elements("n", "n", "n", "m", "nn")
            from value in s_value
            select $"{name}={value}",
            count
        )
        select new Change(peer, labels);

    /// <summary>The oracle sorts all records in memory.</summary>
    [Fact]
    public void A_result_is_in_the_order_of_its_numbers_after_any_changes() =>
        Testing.Property.Check(
            s_change,
            static changes =>
            {
                var table = new RoutingTable();
                foreach (var (seq, change) in changes.Index())
                {
                    if (change.Labels.Length == 0)
                    {
                        table.Remove(Peers.Number(change.Peer), out _);
                    }
                    else
                    {
                        table.Upsert(Peers.Record(change.Peer, (ulong)seq + 1, meta: change.Labels), 0);
                    }
                }

                var snapshot = table.Snapshot();
                foreach (var condition in (string[])["n>=-2", "n<1.5", "n=1", "n>0 AND m!=x"])
                {
                    foreach (var rest in (string[])["", "REVERSE", "LIMIT 3", "LIMIT 3 REVERSE"])
                    {
                        var query = Parse($"WHERE {condition} {rest}");
                        Assert.Equal(Expected(snapshot, query), Peers.All(snapshot, query).Select(static record => record.Peer));
                    }
                }
            },
            cases: 100,
            steps: 150
        );

    [Theory]
    [InlineData("WHERE v>=1.9", "1.9 2")]
    [InlineData("FROM v=1 TO v=1.9", "1.10 1.9")]
    [InlineData("TO v=v1", "1.10 1.9 2 v1 v1.5")]
    [InlineData("TO v==v1", "1.10 1.9 2 v1")]
    public void The_examples_of_the_manual_hold(string text, string values)
    {
        var table = new RoutingTable();
        foreach (var (peer, value) in "1.9 1.10 2 v1 v1.5 v2".Split(' ').Index())
        {
            table.Upsert(Peers.Record(peer, meta: [$"v={value}"]), 0);
        }

        Assert.Equal(values.Split(' '), Peers.All(table.Snapshot(), Parse(text)).Select(static record => record.Profile.MetaValue("v")));
    }

    [Theory]
    [InlineData("WHERE cores>=8", 1984)]
    [InlineData("WHERE cores>=8 LIMIT 3", 3)]
    [InlineData("WHERE cores=8", 2)]
    [InlineData("FROM cores=500 REVERSE LIMIT 1", 1)]
    [InlineData("FROM cores=2 TO cores=16 AND load<1k AND name!=abcd", 30)]
    public void A_query_allocates_nothing_even_as_the_first_after_a_change(string text, int count)
    {
        var (table, query) = (new RoutingTable(), Parse(text));
        for (var n = 0; n < 2000; n++)
        {
            table.Upsert(Peers.Record(n, meta: [$"cores={n % 1000}", "load=0.5"]), 0);
        }

        Count(table.Snapshot(), query);
        table.Upsert(Peers.Record(0, seq: 2, meta: ["cores=1", "load=0.7"]), 0);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var found = Count(table.Snapshot(), query);
        Assert.Equal((0L, count), (GC.GetAllocatedBytesForCurrentThread() - before, found));
    }

    private static int Count(RoutingSnapshot snapshot, Query query)
    {
        var count = 0;
        foreach (var _ in snapshot.Select(query))
        {
            count++;
        }

        return count;
    }

    /// <summary>A record stands at its first label of that name in the direction of the query, and a label without a number comes first.</summary>
    private static IEnumerable<Core.PeerId> Expected(RoutingSnapshot snapshot, Query query)
    {
        var rows = Peers
            .All(snapshot, Query.All)
            .Where(record => query.Includes(record))
            .Select(record =>
                (
                    record.Peer,
                    Values: record
                        .Profile.Meta.ToArray()
                        .Select(static label => label.ToString())
                        .Where(static label => label.StartsWith("n=", StringComparison.Ordinal))
                )
            )
            .Select(row => (row.Peer, Value: (query.IsReverse ? row.Values.Last() : row.Values.First())[2..]))
            .OrderBy(static row => row.Value, StringComparer.Ordinal)
            .AsEnumerable();
        rows = query.IsReverse ? rows.Reverse().OrderBy(static row => -Number(row.Value)) : rows.OrderBy(static row => Number(row.Value));
        return rows.Take((int)Math.Min(query.Limit, int.MaxValue)).Select(static row => row.Peer);

        static decimal? Number(string text) =>
            !text.EndsWith('.') && decimal.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private static Query Parse(string text) =>
        QueryParser.TryParse(text, out var query, out var error) ? query : throw new FormatException(error.ToString());

    private sealed record Change(int Peer, string[] Labels)
    {
        public override string ToString() => $"{Peer}: {string.Join(' ', Labels)}";
    }
}
