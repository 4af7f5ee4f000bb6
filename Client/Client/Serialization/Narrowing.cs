using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>Refuses JSON that a type cannot hold, as after a list has become a set, or a <c>long</c> a <c>double</c>. It serves one read.</summary>
/// <remarks>
/// System.Text.Json merges equal items without a word. So the contracts add up the items that the sets and dictionaries of each type have
/// got, and a walk over the JSON adds up those that they were given. With <c>{"Tags":["a","b","a"]}</c>, a set has 2 of 3.
/// </remarks>
/// <param name="root">The type of the whole value.</param>
/// <param name="roundsFractions">Whether a fraction may be rounded, because any program may have written it.</param>
internal sealed class Narrowing(Shape root, bool roundsFractions)
{
    private readonly List<Tally> _tallies = [];

    /// <summary>The member whose JSON is being walked, or the root.</summary>
    public Place At { get; set; } = new(root, null);

    /// <summary>Whether a collection keeps only one of two equal items or keys.</summary>
    public static bool Merges(Shape shape) =>
        shape.Kind == ShapeKind.Dictionary
        || (shape.Kind == ShapeKind.Collection && shape.Type.Name.EndsWith("Set`1", StringComparison.Ordinal));

    /// <summary>Lets the contract of a set or a dictionary report its items.</summary>
    public static void CountItems(JsonTypeInfo type, Shape shape)
    {
        if (!shape.IsLevel10 && Merges(shape))
        {
            type.OnDeserialized += items => PendingValues.Current.Narrowing?.TallyOf(shape).Add(Items.Count(items));
        }
    }

    /// <summary>Returns the collection that a member has made of the one that was read.</summary>
    /// <exception cref="JsonException">It has fewer items.</exception>
    public static object RequireAll(Shape owner, Member member, object read, object made) =>
        owner.IsLevel10 || ReferenceEquals(read, made) || Items.Count(made) >= Items.Count(read)
            ? made
            : throw Merged([new(owner, member)]);

    /// <summary>Like <see cref="RequireAll"/>, after a hand-written setter or constructor has had a member's items.</summary>
    /// <remarks>A field with fewer entries may still have them all, as a dictionary of groups does. Its getter then shows them.</remarks>
    public static void RequireKept(Shape shape, Member member, object owner, object? read)
    {
        if (shape.IsLevel10 || read is null || !shape.Of(read.GetType()).HasItems)
        {
            return;
        }

        var kept = member.Field?.GetValue(owner) ?? Declarations.Try(() => member.Get(owner));
        if (
            kept is not null
            && Merges(shape.Of(kept.GetType()))
            && Items.Count(kept) < Items.Count(read)
            && Declarations.Try(() => member.Get(owner)) is IEnumerable shown
        )
        {
            _ = RequireAll(shape, member, read, shown);
        }
    }

    /// <summary>Reads a value, and counts the items that it gets.</summary>
    public T Read<T>(ReadOnlySpan<byte> json, Func<ReadOnlySpan<byte>, T> read)
    {
        var pending = PendingValues.Current;
        var outer = pending.Narrowing;
        pending.Narrowing = this;
        try
        {
            Restart();
            return read(json);
        }
        finally
        {
            pending.Narrowing = outer;
        }
    }

    /// <summary>Forgets the items of an attempt that has failed.</summary>
    public void Restart() => _tallies.ForEach(static one => one.Read = null);

    /// <summary>Notes the number of items in the JSON of a collection at <see cref="At"/>.</summary>
    /// <param name="collection">The type as which it is read.</param>
    /// <param name="items">That number.</param>
    public void Expect(Shape collection, int items)
    {
        if (Merges(collection))
        {
            var tally = TallyOf(collection);
            tally.Given += items;
            if (items > 1 && !tally.Places.Contains(At))
            {
                tally.Places.Add(At);
            }
        }
    }

    /// <exception cref="JsonException">The collections of a type have fewer items than their JSON.</exception>
    public void RequireItems()
    {
        if (_tallies.Find(static one => one.Read < one.Given) is { } tally)
        {
            throw Merged(tally.Places);
        }
    }

    /// <summary>Checks a value or a key at <see cref="At"/>.</summary>
    /// <exception cref="JsonException">It is a number that its type would change.</exception>
    public void RequireNumber(Shape type, ReadOnlySpan<byte> text, bool isQuoted)
    {
        foreach (var part in type.IsUnion && !isQuoted ? type.Cases.Parts : [])
        {
            RequireNumber(part.Shape, text, isQuoted);
        }

        if (!Rounding.Holds(type, text, roundsFractions))
        {
            throw new JsonException(
                $"{At} has a number that a {type.Name} would change; declare a type that holds it, such as its earlier one"
            );
        }
    }

    /// <summary>Checks the names that go into the extension data of an object.</summary>
    /// <exception cref="JsonException">Its comparer takes two of them for equal.</exception>
    public static void RequireKeys(Shape owner, IEnumerable<string> names)
    {
        if (
            owner.ExtensionData is { } data
            && Comparers.Of(owner.Of(data.Type), owner.Behavior.InitialOf(data)) is IEqualityComparer<string> comparer
            && names.Distinct(StringComparer.Ordinal).CountBy(static name => name, comparer).Any(static one => one.Value > 1)
        )
        {
            throw Merged([new(owner, data)]);
        }
    }

    private static JsonException Merged(List<Place> places) =>
        new(
            $"{string.Join(" or ", places)} has items or keys that it takes for equal, and would keep only one; "
                + "declare a list, or keep its earlier type and comparer"
        );

    private Tally TallyOf(Shape collection)
    {
        foreach (var tally in _tallies)
        {
            if (tally.Type == collection.Type)
            {
                return tally;
            }
        }

        _tallies.Add(new(collection.Type));
        return _tallies[^1];
    }

    /// <param name="Owner">The type that has the member.</param>
    /// <param name="Member">Null for the whole value.</param>
    internal readonly record struct Place(Shape Owner, Member? Member)
    {
        public override string ToString() => Member is null ? Owner.Spelling : $"{Owner.Name}.{Member.SourceName}";
    }

    private sealed class Tally(Type type)
    {
        public Type Type => type;

        public List<Place> Places { get; } = [];

        public long Given { get; set; }

        /// <summary>Null if no such collection was read.</summary>
        public long? Read { get; set; }

        public void Add(int items) => Read = (Read ?? 0) + items;
    }
}
