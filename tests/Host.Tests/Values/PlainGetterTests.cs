using System.Buffers;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Tests.Values;

/// <summary>A getter that returns its field costs no copy of the value, and is checked as strictly as an auto-property.</summary>
public sealed class PlainGetterTests
{
    [Fact]
    public void A_class_with_a_private_list_allocates_no_more_than_a_record()
    {
        List<Item> items = [.. Enumerable.Range(0, 200).Select(static i => new Item($"item {i}"))];
        var (cart, view) = (new Cart("ann"), new View());
        items.ForEach(cart.Add);
        items.ForEach(view.Add);

        Assert.InRange(BytesToWrite(cart), 0, BytesToWrite(new Order("ann", items)) + 100);
        Assert.InRange(BytesToWrite(new Bill(items)), 0, BytesToWrite(new Order("ann", items)) + 100);
        Assert.True(BytesToWrite(view) > 200 * 24, "a hand-written setter is no longer read back");
        Assert.Equal(items, Copy(cart).Items);
    }

    [Fact]
    public void What_a_field_behind_such_a_getter_would_lose_is_still_refused()
    {
        Assert.True(Copy(new Tags().With([with(StringComparer.OrdinalIgnoreCase), "a"])).Has("A"));
        var comparer = EqualityComparer<string>.Create(static (_, _) => true, static _ => 0);
        Assert.Equal(FailureReason.Invalid, Assert.Throws<WetwareException>(() => Copy(new Tags().With([with(comparer), "a"]))).Reason);
        Assert.Equal(FailureReason.Invalid, Assert.Throws<WetwareException>(() => Copy(new Tags().With(new NamedSet()))).Reason);
    }

    private static T Copy<T>(T value) => Replica.Dequeue<T>(Replica.Enqueue(value));

    private static long BytesToWrite<T>(T value)
    {
        var (serializer, output) = (PayloadJson.Default.SerializerOf<T>(), new ArrayBufferWriter<byte>(1 << 16));
        serializer.Serialize(value, output);
        var before = GC.GetAllocatedBytesForCurrentThread();
        serializer.Serialize(value, output);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private sealed record Item(string Name);

    private sealed record Order(string Owner, List<Item> Items);

    private sealed class Bill(List<Item> items)
    {
        public List<Item> Items { get; } = items;
    }

    private sealed class Cart(string owner)
    {
        private readonly List<Item> _items = [];

        public string Owner { get; } = owner;

        public IReadOnlyList<Item> Items => _items;

        public void Add(Item item) => _items.Add(item);
    }

    private sealed class View
    {
        private readonly List<Item> _items = [];

        public IReadOnlyList<Item> Items
        {
            get => _items;
            init => _items.AddRange(value);
        }

        public void Add(Item item) => _items.Add(item);
    }

    private sealed class Tags
    {
        private HashSet<string> _all = [];

        public IReadOnlyCollection<string> All => _all;

        public bool Has(string tag) => _all.Contains(tag);

        public Tags With(HashSet<string> all)
        {
            _all = all;
            return this;
        }
    }

    private sealed class NamedSet : HashSet<string>
    {
        public string Name { get; set; } = "mine";
    }
}
