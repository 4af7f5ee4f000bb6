using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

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
    private readonly bool _isStrict;

    /// <param name="text">The names.</param>
    /// <param name="own">The shapes of this build.</param>
    /// <param name="isStrict">
    /// Whether flags are translated, and a number with another name is refused. Below cluster level 11, that counts as a renamed member.
    /// </param>
    /// <exception cref="FormatException">The text is malformed.</exception>
    public EnumNames(string text, IEnumerable<Shape> own, bool isStrict)
    {
        _isStrict = isStrict;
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

    /// <summary>Whether the zero that a writer has left out is translated too.</summary>
    public bool TranslatesOmitted => _isStrict;

    /// <summary>The application's enums among some shapes that JSON has as numbers: either its flags, or all others.</summary>
    public static IEnumerable<Type> Among(IEnumerable<Shape> shapes, bool areFlags = false) =>
        from shape in shapes
        where shape.Type.IsEnum && Declarations.IsOfApplication(shape.Type) && IsFlags(shape.Type) == areFlags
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
            own = _translated[(type, number)] = _isStrict && IsFlags(type) ? FindFlags(type, number) : Find(type, number);
        }

        return own;
    }

    /// <summary>Whether the writer has listed other members for an enum than this build has.</summary>
    public bool Differs(Type type) => TableOf(type) is [_, ..] written && !written.SequenceEqual(MembersOf(type));

    /// <summary>Whether the writer has listed a class among its subclasses.</summary>
    public bool Lists(Type type) => _written.TryGetValue(Classes, out var all) && Array.Exists(all, one => one.Name == ClassNameOf(type));

    private static bool IsFlags(Type type) => type.IsDefined(typeof(FlagsAttribute), inherit: false);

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
        var isTranslated = (_isStrict || !IsFlags(type)) && Declarations.IsOfApplication(type);
        var tables = _written.Where(table => isTranslated && !_known.Contains(table.Key) && table.Value.All(one => own.Contains(one.Name)));
        return tables.ToArray() is [var only] ? only.Value : [];
    }

    private (string Name, decimal Number)[] TableOf(Type type) =>
        _written.GetValueOrDefault(type.FullName!) ?? _written.GetValueOrDefault(type.Name) ?? FindRenamed(type);

    private decimal Find(Type type, decimal number)
    {
        var written = TableOf(type);
        var names = written.Where(one => one.Number == number).Select(static one => one.Name).ToList();
        var own = MembersOf(type);
        if (Array.Find(own, one => names.Contains(one.Name)) is { Name: not null } same)
        {
            return same.Number;
        }

        // The number stays if it means nothing there or here.
        var other = Array.Find(own, one => one.Number == number).Name;
        var hasMoved = Array.Exists(written, one => one.Name == other);
        return names.Count == 0 || other is null || !(_isStrict || hasMoved) ? number : throw Misread(type, names[0], other);
    }

    /// <summary>Translates each bit on its own, so that a stored <c>All</c> does not gain a flag that was added since.</summary>
    private decimal FindFlags(Type type, decimal number)
    {
        if (!Differs(type))
        {
            return number;
        }

        var width = 8 * RuntimeHelpers.SizeOf(type.TypeHandle);
        var range = Int128.One << width;
        if (number != decimal.Truncate(number) || (Int128)number >= range || (Int128)number < -range / 2)
        {
            throw new JsonException($"a number is no {type.Name}");
        }

        var (written, own) = (BitsOf(TableOf(type)), BitsOf(MembersOf(type)));
        var bits = (Int128)number & (range - 1);
        var result = Int128.Zero;
        for (var bit = Int128.One; bit <= bits; bit <<= 1)
        {
            if ((bits & bit) != 0)
            {
                result |= FindFlag(type, bit, written, own);
            }
        }

        var isSigned = Type.GetTypeCode(type) is TypeCode.SByte or TypeCode.Int16 or TypeCode.Int32 or TypeCode.Int64;
        return (decimal)(isSigned && result >= range / 2 ? result - range : result);

        (string, Int128)[] BitsOf((string Name, decimal Number)[] members) =>
            Array.ConvertAll(members, one => (one.Name, (Int128)one.Number & (range - 1)));
    }

    private static Int128 FindFlag(Type type, Int128 bit, (string Name, Int128 Bits)[] written, (string Name, Int128 Bits)[] own)
    {
        var names = written.Where(one => one.Bits == bit).Select(static one => one.Name).ToList();
        if (Array.Find(own, one => names.Contains(one.Name)) is { Name: not null } same)
        {
            return same.Bits;
        }

        // A bit without a name of its own can be a part of a member such as Mode = 3, which must not have changed.
        var moved = Array.Find(written, one =>
            names.Count == 0 && (one.Bits & bit) != 0 && Array.Exists(own, now => now.Name == one.Name && (now.Bits & bit) == 0)
        );
        var other = Array.Find(own, one => one.Bits == bit).Name;
        if (moved.Name is not null)
        {
            throw new JsonException($"{type.Name}.{moved.Name} has other bits in this build; give it its former value");
        }

        return other is not null && (names.Count > 0 || Array.Exists(written, one => one.Name == other))
            ? throw Misread(type, names.FirstOrDefault() ?? $"{bit}", other)
            : bit;
    }

    private static JsonException Misread(Type type, string name, string other) =>
        new($"this build has no {type.Name}.{name}, and would read it as {other}; add that member. After a rename, add {name} = {other}");
}
