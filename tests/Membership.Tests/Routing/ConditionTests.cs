using Wetware.Core;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;
using Wetware.Testing;

namespace Wetware.Membership.Tests.Routing;

/// <summary>What the text of a query selects.</summary>
public class ConditionTests
{
    [Theory]
    [InlineData("FROM n=2", "b c d")]
    [InlineData("TO n=10", "a b c")]
    [InlineData("FROM n=10 REVERSE LIMIT 2", "c b")]
    [InlineData("WHERE n=2", "b")]
    [InlineData("WHERE n > 2 AND n<20", "c")]
    [InlineData("WHERE n>2 AND n<1,000", "c d")]
    [InlineData("WHERE n>0 AND n<1k", "b c d")]
    [InlineData("WHERE n>0 AND n<=1e1", "b c")]
    [InlineData("WHERE n>1k", "e")]
    [InlineData("WHERE n>'3,5'", "e")]
    [InlineData("FROM city=P", "b c")]
    [InlineData("TO city=P", "a b")]
    [InlineData("FROM city=P REVERSE", "b a")]
    [InlineData("TO host=b", "a b")]
    [InlineData("WHERE city='New York'", "a")]
    [InlineData("WHERE z==\"say \"\"hi\"\"\"", "e")]
    [InlineData("FROM host=b AND city!=Paris LIMIT 2", "c d")]
    [InlineData("WHERE host!=a AND n<=2", "b")]
    public void A_query_selects_in_order(string text, string hosts)
    {
        string[][] labels =
        [
            ["n=-1.5", "city=New York"],
            ["n=2", "city=Paris"],
            ["n=10", "city=Rome"],
            ["n=20", "a=1"],
            ["n=x", "z=say \"hi\""],
        ];
        var table = new RoutingTable();
        foreach (var (i, meta) in labels.Index())
        {
            table.Upsert(Peers.Record(i, host: $"{(char)('a' + i)}", meta: meta), 0);
        }

        Assert.Equal(hosts.Split(' '), Hosts(table, text));
        Assert.Equal(hosts.Split(' '), Hosts(table, Parse(text).ToString()));
        var watched = Peers.All(table.Snapshot(), Query.All).Where(record => Parse(text).Includes(record));
        Assert.Equal(Hosts(table, text.Split("LIMIT")[0]).Order(), watched.Select(record => record.Profile.Host!.ToString()).Order());
    }

    [Fact]
    public void A_range_of_numbers_is_that_of_arithmetic()
    {
        var (prng, table) = (new Prng(Property.Seed()), new RoutingTable());
        var numbers = Enumerable.Range(0, 300).Select(_ => prng.Between(0, 2000) - 500).ToArray();
        foreach (var (i, number) in numbers.Index())
        {
            table.Upsert(Peers.Record(i, host: $"{number}", meta: [$"n={number}", $"nn={i}"]), 0);
        }

        foreach (var (low, high) in numbers.Zip(numbers.Skip(250)))
        {
            var expected = numbers.Where(number => number >= low && number <= high).Order().Select(number => $"{number}").ToList();
            Assert.Equal(expected.Take(40), Hosts(table, $"FROM n={low} TO n={high} LIMIT 40"));
            Assert.Equal(expected, Hosts(table, $"FROM n={high} TO n={low} REVERSE").Reverse());
        }
    }

    private static Query Parse(string text) =>
        QueryParser.TryParse(text, out var query, out var error) ? query : throw new FormatException(error.ToString());

    private static IEnumerable<string> Hosts(RoutingTable table, string text) =>
        Peers.All(table.Snapshot(), Parse(text)).Select(record => record.Profile.Host!.ToString());
}
