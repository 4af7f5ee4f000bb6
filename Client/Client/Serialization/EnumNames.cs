using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>The names that the writer's build gave to the numbers of its enums, such as <c>Status:New,Paid,Lost=9;Size:S,M</c>.</summary>
/// <remarks>
/// JSON has an enum as its number. Say a later build inserts Cancelled before Paid. Without the names, it would read each Paid as Cancelled.
/// </remarks>
internal sealed class EnumNames
{
    /// <summary>The table in which a snapshot lists the subclasses of its writer. Release 0.8 takes it for an unknown enum.</summary>
    private const string Classes = "$type";

    private readonly Dictionary<string, (string Name, decimal Number)[]> _written = [with(StringComparer.Ordinal)];
    private readonly Dictionary<(Type, decimal), decimal> _translated = [];
    private readonly HashSet<string> _known;

    /// <param name="text">The names.</param>
    /// <param name="own">The shapes of this build.</param>
    /// <exception cref="FormatException">The text is malformed.</exception>
    public EnumNames(string text, IEnumerable<Shape> own)
    {
        _known =
        [
            Classes,
            .. own.Where(static one => one.Type.IsEnum).SelectMany(static one => new[] { one.Type.Name, one.Type.FullName! }),
        ];
        foreach (var table in text.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = table.Split(':', 2);
            var number = -1m;
            _written[parts[0]] = Array.ConvertAll(parts[^1].Split(','), member =>
            {
                var sides = member.Split('=');
                number = sides.Length > 1 ? ParseNumber(sides[1]) : number + 1;
                return (sides[0], number);
            });
        }
    }

    /// <summary>The application's enums among some shapes. Flags are left out, because their numbers are explicit.</summary>
    public static IEnumerable<Type> Among(IEnumerable<Shape> shapes) =>
        from shape in shapes
        where shape.Type.IsEnum && Declarations.IsOfApplication(shape.Type) && !shape.Type.IsDefined(typeof(FlagsAttribute), inherit: false)
        where shape.TextOf(Declarations.DefaultOf(shape.Type)) == "0"
        select shape.Type;

    /// <summary>Whether a converter is that of System.Text.Json for the names of an enum, which reads numbers too.</summary>
    public static bool TakesNames(JsonConverter converter) =>
        converter is JsonStringEnumConverter
        || (
            converter.GetType().Assembly == typeof(JsonConverter).Assembly
            && (converter.Type is not { } type || (Nullable.GetUnderlyingType(type) ?? type).IsEnum)
        );

    public static string Describe(IEnumerable<Type> enums) =>
        string.Join(
            ';',
            enums
                .GroupBy(static type => type.Name)
                .SelectMany(static same => same.Select(type => $"{(same.Skip(1).Any() ? type.FullName : type.Name)}:{Describe(type)}"))
                .Order(StringComparer.Ordinal)
        );

    /// <summary>The further table with the subclasses among some shapes; empty if there are none.</summary>
    public static string DescribeClasses(IEnumerable<Shape> shapes)
    {
        var names = shapes.SelectMany(static one => one.Derived).Select(static one => ClassNameOf(one.DerivedType)).Distinct().ToArray();
        return names.Length == 0 ? "" : $";{Classes}:{string.Join(',', names)}";
    }

    public static string Describe(Type type)
    {
        var members = MembersOf(type);
        return string.Join(
            ',',
            members.Select(
                (one, i) =>
                    one.Number == (i == 0 ? 0 : members[i - 1].Number + 1)
                        ? one.Name
                        : $"{one.Name}={one.Number.ToString(CultureInfo.InvariantCulture)}"
            )
        );
    }

    /// <summary>Returns the number that this build has for one that was written.</summary>
    /// <exception cref="JsonException">This build lacks the member, and its number would mean another one.</exception>
    public decimal Translate(Type type, decimal number)
    {
        if (!_translated.TryGetValue((type, number), out var own))
        {
            own = _translated[(type, number)] = Find(type, number);
        }

        return own;
    }

    /// <summary>Whether the writer has listed a class among its subclasses.</summary>
    public bool Lists(Type type) => _written.TryGetValue(Classes, out var all) && Array.Exists(all, one => one.Name == ClassNameOf(type));

    /// <summary>Its full name, without type arguments.</summary>
    private static string ClassNameOf(Type type) => type.ToString().Split('[')[0];

    private static decimal ParseNumber(string text) =>
        decimal.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) && Math.Abs(number) <= ulong.MaxValue
            ? number
            : throw new FormatException("the names of the enums have an invalid number");

    private static (string Name, decimal Number)[] MembersOf(Type type) =>
        [.. Enum.GetNames(type).Select(name => (name, Convert.ToDecimal(Enum.Parse(type, name), CultureInfo.InvariantCulture)))];

    /// <summary>The one table that has only members of an enum, which then has had another name; none if there is no such table.</summary>
    private (string Name, decimal Number)[] FindRenamed(Type type)
    {
        var own = Enum.GetNames(type);
        var isTranslated = !type.IsDefined(typeof(FlagsAttribute), inherit: false) && Declarations.IsOfApplication(type);
        var tables = _written.Where(table => isTranslated && !_known.Contains(table.Key) && table.Value.All(one => own.Contains(one.Name)));
        return tables.ToArray() is [var only] ? only.Value : [];
    }

    private decimal Find(Type type, decimal number)
    {
        var written = _written.GetValueOrDefault(type.FullName!) ?? _written.GetValueOrDefault(type.Name) ?? FindRenamed(type);
        var names = written.Where(one => one.Number == number).Select(static one => one.Name).ToList();
        var own = MembersOf(type);
        if (Array.Find(own, one => names.Contains(one.Name)) is { Name: not null } same)
        {
            return same.Number;
        }

        // The number stays if it means nothing here, or if its member was only renamed.
        var other = Array.Find(own, one => one.Number == number).Name;
        return names.Count == 0 || !Array.Exists(written, one => one.Name == other)
            ? number
            : throw new JsonException($"this build has no {type.Name}.{names[0]}, and would read it as {other}; add that member");
    }
}
