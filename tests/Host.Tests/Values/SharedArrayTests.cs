using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Values;

/// <summary>After a snapshot, a write through one reference still shows through another, or the snapshot is refused.</summary>
public sealed class SharedArrayTests
{
    [Fact]
    public void A_shared_array_or_node_stays_one()
    {
        int[] numbers = [1, 2];
        Cell[] cells = [new() { N = 3 }];
        Assert.Equal([1, 2], Twice(numbers));
        Assert.Equal([7], Twice<byte[]>([7]));
        Assert.Equal([double.NaN], Twice<double[]>([double.NaN]));
        Assert.Equal(3, Twice(cells)[0].N);
        Assert.True(Twice<int[]?[]>([numbers, null, numbers]) is [var first, null, var last] && first == last);
        Assert.Equal("""{"ww:shared":1}""", Twice(new JsonObject { ["ww:shared"] = 1 }).ToJsonString());
        Assert.Equal("[1]", Twice<JsonNode>(new JsonArray(1)).ToJsonString());
        Assert.Equal([1, 2], Twice<IList<int>>(numbers));
        Assert.Equal([1, 2], Twice<IReadOnlyList<int>>(numbers.AsReadOnly()));

        var game = Reload(new Game { Boards = { ["g"] = numbers, ["h"] = [1, 2] }, Current = numbers });
        game.Current[0]++;
        Assert.Equal((2, 1), (game.Boards["g"][0], game.Boards["h"][0]));

        var held = Reload(new Pair<Cells, int[]>(new(numbers), numbers));
        Assert.Same(held.Second, held.First.Value);
    }

    [Fact]
    public void The_items_of_a_shared_array_keep_their_references()
    {
        Cell[] cells = [new(), new()];
        Array.ForEach(cells, one => one.Peers = cells);
        var (cell, all) = Reload(new Pair<Cell, Cell[]>(cells[1], cells));
        Assert.Same(cell, all[1]);
        Assert.All(all, one => Assert.Same(all, one.Peers));
    }

    [Fact]
    public void Another_build_can_drop_a_reference_or_change_its_type()
    {
        Cell[] cells = [new() { N = 3 }];
        var replica = Holding(new Pair<Cell[], Pair<Cell[], Cell[]>>(cells, new(cells, cells)));
        var (first, second) = Reload<Last<Pair<Cell[], Cell[]>>>(replica).Second;
        Assert.Same(first, second);
        Assert.Equal(3, first[0].N);
        Assert.Equal(3, Reload<Last<Last<List<Cell>>>>(replica).Second.Second[0].N);
    }

    [Fact]
    public void An_empty_array_and_a_state_of_level_10_have_no_numbers()
    {
        int[] numbers = [1];
        Assert.StartsWith("#tree", Saved(Holding(new Pair<int[], int[]>([], []))), StringComparison.Ordinal);
        var earlier = Holding(new Pair<int[], int[]>(numbers, numbers), FeatureLevel.JudgedFields);
        Assert.EndsWith("""{"Value":{"First":[1],"Second":[1]},"Self":null}""", Saved(earlier), StringComparison.Ordinal);
        Assert.Null(earlier.Loss);
    }

    [Fact]
    public void A_view_is_refused_until_it_is_a_list()
    {
        var all = new Dictionary<int, int> { [1] = 2 };
        foreach (var view in new[] { all.Keys, all.Values, all.Select(static one => one.Key) })
        {
            var loss = Holding(new Pair<Dictionary<int, int>, IEnumerable<int>>(all, view)).Loss;
            Assert.StartsWith("Box.Value.Second is a view or a query", loss, StringComparison.Ordinal);
            List<int> copy = [.. view];
            Assert.Equal(view, Reload(new Pair<Dictionary<int, int>, IEnumerable<int>>(all, copy)).Second);
        }

        int[] numbers = [1];
        HashSet<int> set = [1];
        var node = new JsonObject { ["a"] = new JsonArray(), ["b"] = new JsonArray() };
        Refuses<int[], IList<int>>(numbers, numbers);
        Refuses<HashSet<int>, IReadOnlySet<int>>(set, new ReadOnlySet<int>(set));
        Refuses(node, node["a"]);
        Refuses(node["a"], node);
        Assert.Null(Holding(new Pair<JsonNode?, JsonNode?>(node["a"], node["b"])).Loss);

        static void Refuses<T1, T2>(T1 first, T2 second) =>
            Assert.StartsWith(
                "Box.Value.Second is the same object",
                Holding(new Pair<T1, T2>(first, second)).Loss,
                StringComparison.Ordinal
            );
    }

    private static T Twice<T>(T value)
        where T : class
    {
        var (first, second) = Reload(new Pair<T, T>(value, value));
        Assert.Same(first, second);
        return first;
    }

    private static Replica Holding<T>(T value, int level = FeatureLevel.ClosedTypes)
    {
        var replica = Replica.Start(static () => new Keeper<T>(), level);
        ((Keeper<T>)replica.Core.Machine).State.Value = value;
        return replica;
    }

    private static T Reload<T>(T value)
    {
        var replica = Holding(value);
        Assert.Null(replica.Loss);
        return Reload<T>(replica);
    }

    private static T Reload<T>(Replica replica) => ((Keeper<T>)replica.Reload(static () => new Keeper<T>()).Core.Machine).State.Value!;

    private static string Saved(Replica replica)
    {
        using var saved = new MemoryStream();
        replica.Codec.Save(saved);
        return Encoding.UTF8.GetString(saved.ToArray());
    }

    private sealed record Pair<T1, T2>(T1 First, T2 Second);

    private sealed record Last<T>(T Second);

    public readonly union Cells(int[], string);

    private sealed class Cell
    {
        public int N { get; set; }

        public Cell[]? Peers { get; set; }
    }

    private sealed class Game
    {
        public Dictionary<string, int[]> Boards { get; } = [];

        [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
        public int[] Current { get; set; } = [];
    }
}
