using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>Finds the numbers that System.Text.Json would round, or would read as an infinity.</summary>
internal static class Rounding
{
    /// <summary>Room for the largest <c>double</c> without an exponent.</summary>
    private const int BytesMax = 320;

    /// <summary>The fewest digits of a whole number that a type may round; null if it rounds none.</summary>
    public static int? DigitsOf(Shape shape) =>
        shape switch
        {
            _ when shape.Type == typeof(double) => 16,
            _ when shape.Type == typeof(float) => 8,
            _ when shape.Type == typeof(Half) => 4,
            _ => IsMemory(shape) ? DigitsOf(shape.Item) : null,
        };

    /// <summary>Whether it is a single value whose JSON is an array, as that of a <see cref="Memory{T}"/> is.</summary>
    public static bool IsMemory(Shape shape) => shape is { Kind: ShapeKind.Leaf, Info.Kind: JsonTypeInfoKind.Enumerable };

    /// <summary>Whether JSON may have that many digits before a point, or a positive exponent. It looks at few of the bytes.</summary>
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

        for (var at = 0; json[at..].IndexOfAny((byte)'e', (byte)'E') is >= 0 and var next; at += next + 1)
        {
            // The hexadecimal digits of an id mostly follow another letter.
            if (
                json[..(at + next)] is [.., >= (byte)'0' and <= (byte)'9'] before
                && json[(at + next + 1)..] is [(byte)'+' or (>= (byte)'0' and <= (byte)'9'), ..]
                && before.TrimEnd("0123456789.-"u8) is not [.., >= (byte)'a' and <= (byte)'f']
            )
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns false if a text is a number that a type would change.</summary>
    /// <param name="type">The type.</param>
    /// <param name="text">A value or a key, without quotes.</param>
    /// <param name="roundsFractions">Whether a number with a point or an exponent need only stay finite.</param>
    public static bool Holds(Shape type, ReadOnlySpan<byte> text, bool roundsFractions) =>
        type switch
        {
            { Kind: not ShapeKind.Leaf } or { HasConverter: true } => true,
            _ when text.Length < (DigitsOf(type) ?? int.MaxValue) && IsWhole(text) => true,
            _ when type.Type == typeof(double) => Holds<double>(text, roundsFractions),
            _ when type.Type == typeof(float) => Holds<float>(text, roundsFractions),
            _ when type.Type == typeof(Half) => Holds<Half>(text, roundsFractions),
            _ => type.Type != typeof(decimal) || Holds<decimal>(text, roundsFractions),
        };

    private static bool IsWhole(ReadOnlySpan<byte> number) => !number.ContainsAny(".eE"u8);

    private static bool Holds<T>(ReadOnlySpan<byte> text, bool roundsFractions)
        where T : INumberBase<T>
    {
        var invariant = CultureInfo.InvariantCulture;
        if (!text.ContainsAnyInRange((byte)'1', (byte)'9') || !T.TryParse(text, NumberStyles.Float, invariant, out var value))
        {
            return true;
        }

        var isWhole = IsWhole(text);
        if (!T.IsFinite(value) || (roundsFractions && !isWhole))
        {
            return T.IsFinite(value);
        }

        // 2^63 is held both as 9223372036854775808, and as 9223372036854776000, which JavaScript writes.
        Span<byte> shown = stackalloc byte[BytesMax];
        return (value.TryFormat(shown, out var length, "", invariant) && AreEqual(text, shown[..length]))
            || (isWhole && value.TryFormat(shown, out length, "F0", invariant) && AreEqual(text, shown[..length]));
    }

    private static bool AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        one.SequenceEqual(other) || JsonElement.DeepEquals(JsonElement.Parse(one), JsonElement.Parse(other));
}
