using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Wetware.Client;

namespace Wetware.Host.Tests.Values;

/// <summary>The copy of a JSON machine's state is used only if it is whole, and no command can change it.</summary>
public sealed class StateCopyTests
{
    [Fact]
    public void A_copy_may_share_what_cannot_change()
    {
        Accepts(new Dictionary<string, Line> { ["a"] = new("tea", 1) }, static all => [with(all)]);
        Accepts(new List<Counter> { new() { Count = 2 } }, static all => all.ConvertAll(static one => new Counter { Count = one.Count }));
        Accepts(ImmutableDictionary<int, Line>.Empty.Add(1, new("tea", 1)), static all => all);
        Accepts<IReadOnlyList<Line>>([new("tea", 1)], static all => all);
        Accepts(new Basket([new("tea", 1)], DateTime.UnixEpoch), static one => one);
        Accepts(new byte[] { 1, 2 }, static bytes => [.. bytes]);
        Accepts(new Counter { Count = 1, Cache = 7 }, static one => new() { Count = one.Count });
        Accepts(
            new ConcurrentDictionary<int, long>(Enumerable.Range(0, 200).ToDictionary(static i => i * 31, static i => (long)i)),
            static all => new(concurrencyLevel: 1, all.Reverse(), comparer: null)
        );
    }

    [Fact]
    public void A_copy_that_a_command_could_change_is_not_used()
    {
        Refuses(new List<int> { 1 }, static all => all, "Value can change");
        Refuses(new byte[] { 1 }, static bytes => bytes, "Value can change");
        Refuses(new Dictionary<string, Counter> { ["a"] = new() }, static all => [with(all)], "Value[] can change");
        Refuses(ImmutableList.Create(new Counter()), static all => all, "Value[] can change");
        Refuses(new List<Shelf> { new([1]) }, static all => [.. all], "Value[].Sizes can change");
        Refuses<IEnumerable<int>>([1], static all => all.Select(static one => one), "Value");
    }

    [Fact]
    public void A_copy_that_lacks_something_is_not_used()
    {
        var counters = Enumerable.Range(0, 5_000).Select(static i => new Counter { Count = i / 4_999 }).ToList();
        Refuses(counters, static all => all.ConvertAll(static _ => new Counter()), "Value[].Count has another value");
        Refuses(new List<int> { 1, 2 }, static all => [all[0]], "another number of items");
        Refuses(new Stack<int>([1, 2]), static all => new(all), "Value[] has another value");
        Refuses(new Dictionary<string, int> { ["a"] = 1 }, static _ => new() { ["b"] = 1 }, "Value[] has another value");
        Refuses(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase), static all => [with(all)], "another comparer");
        var twice = new Counter();
        Refuses(new List<Counter> { twice, twice }, static _ => [new(), new()], "the same object as another member");
        byte[] bytes = [1];
        Refuses(
            new List<byte[]> { bytes, bytes },
            static _ =>
                [
                    [1],
                    [1],
                ],
            "the same object as another member"
        );
    }

    [Fact]
    public void Only_a_machine_that_makes_a_copy_is_saved_in_the_background()
    {
        var replica = Replica.Start(static () => new Store());
        replica.Execute(Replica.Write(new Line("tea", 1)));
        Assert.NotNull(replica.Codec.Copy());
        Assert.Null(Replica.Start(static () => new Echo<int, int>(static one => one)).Codec.Copy());
    }

    [Fact]
    public void The_checks_of_a_large_state_give_up_before_they_read_it()
    {
        var (replica, _) = Start<List<Line>>(new Counted(50_000), static all => all);
        var items = (Counted)((Copying<List<Line>>)replica.Core.Machine).State.Value!;
        Assert.False(replica.Codec.TryVerify(bytesMax: 40_000, out _));
        Assert.Equal(0, items.Read);
        Assert.Null(replica.Codec.HashFields(bytesMax: 400_000));
        Assert.InRange(items.Read, 1, 5_000);
        Assert.NotNull(replica.Codec.HashFields(bytesMax: 4_000_000));
    }

    private static void Accepts<T>(T value, Func<T, T> copy)
    {
        var (replica, faults) = Start(value, copy);
        var write = replica.Core.Capture(out var isCopy);
        Assert.Empty(faults);
        Assert.True(isCopy);

        var digest = replica.Core.Machine.Digest();
        ((Copying<T>)replica.Core.Machine).State.Value = default;
        using var snapshot = new MemoryStream();
        write(snapshot);
        snapshot.Position = 0;
        Assert.Equal(digest, Queue.Applications.MachineCore.Load(new("m", () => new Copying<T>(copy)), snapshot).Machine.Digest());
    }

    private static void Refuses<T>(T value, Func<T, T> copy, string fault)
    {
        var (replica, faults) = Start(value, copy);
        _ = replica.Core.Capture(out var isCopy);
        Assert.False(isCopy);
        Assert.Null(replica.Codec.Copy());
        Assert.Contains(fault, Assert.Single(faults), StringComparison.Ordinal);
    }

    private static (Replica Replica, List<string> Faults) Start<T>(T value, Func<T, T> copy)
    {
        var replica = Replica.Start(() => new Copying<T>(copy));
        var faults = new List<string>();
        replica.Codec.WarnOfCopy = faults.Add;
        ((Copying<T>)replica.Core.Machine).State.Value = value;
        return (replica, faults);
    }

    private sealed record Line(string Item, int Count);

    private sealed record Basket(IReadOnlyList<Line> Lines, DateTime? At);

    private sealed record Shelf(List<int> Sizes);

    private sealed class Counter
    {
        public int Count { get; set; }

        [JsonIgnore]
        public int Cache { get; set; }
    }

    private sealed class Counted(int count)
        : List<Line>(Enumerable.Range(0, count).Select(static i => new Line("tea", i))),
            System.Collections.IEnumerable
    {
        public Counted()
            : this(0) { }

        [JsonIgnore]
        public int Read { get; private set; }

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator()
        {
            foreach (var line in this)
            {
                Read++;
                yield return line;
            }
        }
    }

    private sealed class Stock
    {
        public Dictionary<string, Line> Lines { get; init; } = [];
    }

    private sealed class Store : JsonMachine<Stock, Line, string, int>
    {
        public override int Query(string query) => State.Lines[query].Count;

        protected override int Apply(Line command) => (State.Lines[command.Item] = command).Count;

        protected override Stock CopyState() => new() { Lines = new(State.Lines, State.Lines.Comparer) };
    }

    private sealed class Copying<T>(Func<T, T> copy) : JsonMachine<Box<T>, int, int, int>
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command) => 0;

        protected override Box<T> CopyState() => new() { Value = copy(State.Value!) };
    }
}
