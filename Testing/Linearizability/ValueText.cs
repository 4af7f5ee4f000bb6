using System.Globalization;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability;

/// <summary>Shows a user's value on one line of limited length, without control characters.</summary>
internal static class ValueText
{
    private const int DepthMax = 6;

    public static string Of(object? value) => Printable(Show(value, 0));

    public static string Printable(string text)
    {
        const int half = Limits.ValueCharsMax / 2;
        text = text.Length > Limits.ValueCharsMax ? $"{text[..half]}...{text[^half..]}" : text;
        return text.Any(IsHidden) ? string.Concat(text.Select(static one => IsHidden(one) ? $"\\u{(int)one:x4}" : one.ToString())) : text;
    }

    // Whether a character is invisible and must be escaped. That includes the marks that reverse the direction of text.
    private static bool IsHidden(char one) => char.IsControl(one) || one is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');

    private static string Show(object? value, int depth) =>
        value switch
        {
            null => "null",
            bool truth => truth ? "true" : "false",
            string text => $"\"{text}\"",
            IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
            _ when depth == DepthMax => "...",

            ITuple tuple => $"({List(Enumerable.Range(0, tuple.Length).Select(at => tuple[at]), depth)})",
            _ => Composite(value, depth),
        };

    // Formats a composite value, such as a record, member by member. A record's generated ToString would print the types of its collections
    // instead of their items.
    private static string Composite(object value, int depth)
    {
        var type = value.GetType();
        var isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        var isGenerated = type.GetMethod(nameof(ToString), [])?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true;
        if (isPair)
        {
            return $"{Show(type.GetProperty("Key")!.GetValue(value), depth + 1)}: {Show(type.GetProperty("Value")!.GetValue(value), depth + 1)}";
        }

        var shape = new Shape(type);
        var hasText =
            type.GetMethod(nameof(ToString), [])?.DeclaringType is var owner && owner != typeof(object) && owner != typeof(ValueType);
        if (shape.IsDefault(value))
        {
            return "default";
        }

        if (shape.Equality == Equality.Items)
        {
            var members = shape.ExtendsCollection
                ? Array.ConvertAll(shape.ExtraFields, field => field.GetValue(value))
                : shape.MembersOf(value);
            return $"[{List(shape.ItemsOf(value), depth)}]" + (members.Length > 0 ? $" with {List(members, depth)}" : "");
        }

        var showsFields = hasText
            ? isGenerated && !Array.TrueForAll(shape.Fields, static field => Shape.IsScalar(field.FieldType))
            : !Shape.IsIn(type, "System");
        return showsFields ? $"{type.Name.Split('`')[0]}({List(shape.ValuesOf(value), depth)})" : shape.TextOf(value);
    }

    private static string List(IEnumerable<object?> items, int depth) => string.Join(", ", items.Select(item => Show(item, depth + 1)));
}
