using System.Collections;
using System.Text;

namespace Wetware.Client.Serialization;

/// <summary>Keeps the comparers of dictionaries and sets, which JSON does not have.</summary>
/// <remarks>
/// A collection gets the comparer of its member's initial value. If it has another one of the comparers below, the JSON names that beside
/// the member. For <c>ByTenant["a"] = new(StringComparer.OrdinalIgnoreCase)</c>, it has <c>"ByTenant:comparer": "/OrdinalIgnoreCase"</c>,
/// with a part for each depth.
/// </remarks>
internal static class Comparers
{
    public const string Suffix = ":comparer";

    private static readonly (string Name, StringComparer? Comparer)[] s_named =
    [
        ("Default", null),
        (nameof(StringComparer.Ordinal), StringComparer.Ordinal),
        (nameof(StringComparer.OrdinalIgnoreCase), StringComparer.OrdinalIgnoreCase),
        (nameof(StringComparer.InvariantCulture), StringComparer.InvariantCulture),
        (nameof(StringComparer.InvariantCultureIgnoreCase), StringComparer.InvariantCultureIgnoreCase),
    ];

    /// <summary>Whether a member of this type can hold a collection with a comparer.</summary>
    public static bool CanHave(Shape shape) =>
        shape.Kind == ShapeKind.Dictionary
        || shape.ComparerProperty is not null
        || Declarations.Is(shape.Type, typeof(ISet<>), typeof(IReadOnlySet<>), typeof(ICollection<>))
        || shape is { IsLevel10: false, Type.Name: "IImmutableSet`1" };

    /// <summary>Like <see cref="CanHave"/>, also for the items, and for a set behind an interface whose reader makes a list.</summary>
    public static bool MayHave(Shape shape) =>
        CanHave(shape)
        || Declarations.Is(shape.Type, typeof(IEnumerable<>), typeof(IReadOnlyCollection<>))
        || (shape.HasItems && CanHave(shape.Item));

    /// <summary>Returns the comparer of a collection; null if it has none, or one that acts like the default.</summary>
    public static object? Of(Shape declared, object? items)
    {
        var actual = items is null ? null : declared.Of(items.GetType());
        if (
            actual?.ComparerProperty is not { } property
            || property.GetValue(items) is not { } comparer
            || comparer == actual.DefaultComparer
        )
        {
            return null;
        }

        var type = comparer.GetType();
        var isDefault =
            comparer is StringComparer
                ? comparer.Equals(StringComparer.Ordinal) && property.PropertyType == typeof(IEqualityComparer<string>)
                : type.Assembly == typeof(object).Assembly
                    && !WrapsDelegate(type)
                    && !type.IsAssignableTo(typeof(ReferenceEqualityComparer));
        if (isDefault)
        {
            actual.DefaultComparer = comparer;
            return null;
        }

        return comparer;
    }

    /// <summary>The members of a type that a reader fills in place under a comparer. It runs a constructor without parameters.</summary>
    public static IEnumerable<(Member Member, object Comparer)> InitialOf(Shape shape) =>
        from member in shape is { IsApplicationObject: true, IsLevel10: false, Info.CreateObject: not null } ? shape.Stored : []
        let type = shape.Of(member.StoredType)
        let comparer = CanHave(type) ? Of(type, shape.Behavior.InitialOf(member)) : null
        where comparer is not null
        select (member, comparer);

    /// <summary>Whether it is the class that <c>Comparer.Create</c> or <c>EqualityComparer.Create</c> returns.</summary>
    public static bool WrapsDelegate(Type type) => type.Name is "ComparisonComparer`1" or "DelegateEqualityComparer`1";

    /// <summary>Null if JSON cannot name it.</summary>
    public static string? NameOf(object? comparer) => Array.Find(s_named, one => Equals(one.Comparer, comparer)).Name;

    /// <summary>Returns the comparer that <see cref="Describe"/> has given a name; null for the default.</summary>
    public static object? Named(ReadOnlySpan<char> name)
    {
        foreach (var named in s_named)
        {
            if (name.SequenceEqual(named.Name))
            {
                return named.Comparer;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether a collection behind an interface would act differently when its reader adds to it. A list in the place of a set takes
    /// duplicates, and a dictionary in the place of a sorted one does not stay sorted.
    /// </summary>
    /// <param name="declared">The declared type.</param>
    /// <param name="items">The collection.</param>
    /// <param name="read">The class that it comes back as; null for the one that System.Text.Json chooses.</param>
    public static bool ChangesKind(Shape declared, object items, Shape? read)
    {
        if (
            !declared.Type.IsInterface
            || declared.Type.Name is not ("ICollection`1" or "ISet`1" or "IDictionary`2" or "IImmutableSet`1" or "IImmutableDictionary`2")
        )
        {
            return false;
        }

        var actual = declared.Of(items.GetType());
        return actual.IsSorted != (read?.IsSorted ?? false)
            || (declared.Type.Name == "ICollection`1" && (actual.ComparerProperty is null) != (read?.ComparerProperty is null));
    }

    public static bool AreEqual(object? one, object? other) =>
        ReferenceEquals(one, other) || ComparerSettings.All(one).SequenceEqual(ComparerSettings.All(other));

    /// <summary>Names the comparers that a reader would not get from the initial value; null if there are none.</summary>
    public static string? Describe(Shape shape, object? items, object? initial)
    {
        if (items is null || !shape.HasItems)
        {
            return null;
        }

        var comparer = Of(shape, items);
        var own = AreEqual(comparer, initial) ? null : NameOf(comparer);
        var first = shape.Item.HasItems ? EntriesOf(items).FirstOrDefault().Value : null;
        return Describe(shape.Item, first, initial: null) is { } inner ? $"{own}/{inner}" : own;
    }

    /// <summary>Returns a collection with the comparers that <see cref="Describe"/> has named.</summary>
    public static object? Apply(Shape shape, object? items, string names, Conversions conversions)
    {
        if (items is null || !shape.HasItems)
        {
            return items;
        }

        var parts = names.Split('/', 2);
        foreach (var (key, value) in parts.Length > 1 && Items.IsFillable(items) ? EntriesOf(items).ToArray() : [])
        {
            if (items is IList list)
            {
                list[(int)key] = Apply(shape.Item, value, parts[1], conversions);
            }
            else
            {
                ((IDictionary)items)[key] = Apply(shape.Item, value, parts[1], conversions);
            }
        }

        var named = Array.Find(s_named, one => one.Name == parts[0]);
        return named.Name is null ? items : Declarations.Try(() => conversions.Convert(items, items.GetType(), named.Comparer)) ?? items;
    }

    /// <summary>
    /// Returns the items in a collection like a member's initial value. They stay as they are if that would merge some, as a comparer that
    /// ignores case does with "a" and "A".
    /// </summary>
    public static object Adopt(Shape shape, object items, object? initial, Conversions conversions)
    {
        var comparer = Of(shape, initial);
        if (
            initial is null
            || shape.Of(initial.GetType()).ComparerProperty is null
            || (comparer is null && initial.GetType() == items.GetType())
        )
        {
            return items;
        }

        var adopted = Declarations.Try(() => conversions.Convert(items, initial.GetType(), comparer));
        return adopted is not null && Items.Count(adopted) == Items.Count(items) ? adopted : items;
    }

    /// <summary>Returns a machine's reply without the names of its comparers, for a caller that has no types.</summary>
    public static ReadOnlySpan<byte> WithoutNames(ReadOnlySpan<byte> json)
    {
        var marker = ":comparer\":\""u8;
        for (var end = json is [(byte)'{' or (byte)'[', ..] ? json.Length : 0; json[..end].LastIndexOf(marker) is > 0 and var at; end = at)
        {
            var start = json[..at].LastIndexOf(",\""u8);
            var rest = json[(at + marker.Length)..];
            var length = rest.IndexOf((byte)'"');
            if (start > 0 && length > 0 && !json[(start + 2)..at].Contains((byte)'"') && AreNames(Encoding.UTF8.GetString(rest[..length])))
            {
                json = (byte[])[.. json[..start], .. rest[(length + 1)..]];
                at = start;
            }
        }

        return json;

        static bool AreNames(string text) =>
            text.Split('/').All(static part => part.Length == 0 || Array.Exists(s_named, one => one.Name == part));
    }

    private static IEnumerable<(object Key, object? Value)> EntriesOf(object items) =>
        items switch
        {
            IDictionary => Items.EntriesOf(items),
            IList list => list.Cast<object?>().Select(static (item, index) => ((object)index, item)),
            _ => [],
        };
}
