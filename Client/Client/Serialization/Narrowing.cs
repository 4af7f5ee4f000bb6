using System.Globalization;
using System.Numerics;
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

    /// <summary>The fewest digits of a whole number that a type may round; null if it rounds none.</summary>
    public static int? DigitsRoundedBy(Shape shape) =>
        shape switch
        {
            _ when shape.Type == typeof(double) => 16,
            _ when shape.Type == typeof(float) => 8,
            _ when shape.Type == typeof(Half) => 4,
            _ => null,
        };

    /// <summary>Whether JSON may have a whole number of that many digits, or a large exponent. It looks at few of the bytes.</summary>
    public static bool MayHaveLargeNumber(ReadOnlySpan<byte> json, int digits)
    {
        for (var at = digits - 1; at < json.Length; at += digits)
        {
            if (char.IsAsciiDigit((char)json[at]))
            {
                var start = json[..at].LastIndexOfAnyExceptInRange((byte)'0', (byte)'9') + 1;
                var length = json[start..].IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and var end ? end : json.Length - start;
                if (length >= digits && json[..start] is not [.., (byte)'.'])
                {
                    return true;
                }

                at = start + length;
            }
        }

        return json.IndexOf("E+"u8) >= 0;
    }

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

    /// <summary>Checks the text of a value or a key at <see cref="At"/>.</summary>
    /// <exception cref="JsonException">It is a number that its type would change.</exception>
    public void RequireNumber(Shape type, ReadOnlySpan<byte> text)
    {
        var holds = type switch
        {
            { Kind: not ShapeKind.Leaf } => true,
            _ when text.Length < (DigitsRoundedBy(type) ?? int.MaxValue) && IsWhole(text) => true,
            { HasConverter: true } => true,
            _ when type.Type == typeof(double) => Holds<double>(text),
            _ when type.Type == typeof(float) => Holds<float>(text),
            _ when type.Type == typeof(Half) => Holds<Half>(text),
            _ => type.Type != typeof(decimal) || Holds<decimal>(text),
        };
        if (!holds)
        {
            throw new JsonException(
                $"{At} has a number that a {type.Name} would change; declare a type that holds it, such as its earlier one"
            );
        }
    }

    private static bool IsWhole(ReadOnlySpan<byte> number) => !number.ContainsAny(".eE"u8);

    private static JsonException Merged(List<Place> places) =>
        new(
            $"{string.Join(" or ", places)} has items or keys that it takes for equal, and would keep only one; "
                + "declare a list, or keep its earlier type and comparer"
        );

    private bool Holds<T>(ReadOnlySpan<byte> text)
        where T : INumberBase<T>
    {
        var invariant = CultureInfo.InvariantCulture;
        if (!T.TryParse(text, NumberStyles.Float, invariant, out var value) || !text.ContainsAnyInRange((byte)'1', (byte)'9'))
        {
            return true;
        }

        var isWhole = IsWhole(text);
        if (!T.IsFinite(value) || (roundsFractions && !isWhole))
        {
            return T.IsFinite(value);
        }

        // 2^63 is held both as 9223372036854775808, and as 9223372036854776000, which JavaScript writes.
        Span<byte> shown = stackalloc byte[320];
        return (value.TryFormat(shown, out var length, "", invariant) && AreEqual(text, shown[..length]))
            || (isWhole && value.TryFormat(shown, out length, "F0", invariant) && AreEqual(text, shown[..length]));

        static bool AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
            one.SequenceEqual(other) || JsonElement.DeepEquals(JsonElement.Parse(one), JsonElement.Parse(other));
    }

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
