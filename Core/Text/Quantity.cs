using System.Buffers;
using System.Globalization;

namespace Wetware.Core.Text;

/// <summary>A number and the unit that follows it, as typed. Numbers, sizes and durations share this grammar.</summary>
/// <param name="Number">Digits with their separators, and an exponent.</param>
/// <param name="Unit">Letters, in upper case; empty if there are none.</param>
internal readonly record struct Quantity(string Number, string Unit)
{
    /// <summary>
    /// The largest product of a number and its unit's factor. Larger ones are refused, so that the product fits in a <see cref="decimal"/>.
    /// </summary>
    private const decimal ProductMax = 1e28m;

    private static readonly SearchValues<char> s_numberCharacters = SearchValues.Create("0123456789.,_");

    /// <summary>Thousands separators that are never a decimal mark: spaces, also non-breaking and thin ones, and apostrophes.</summary>
    private static readonly SearchValues<char> s_spaces = SearchValues.Create(" \u00a0\u2009\u202f'\u2019");

    /// <summary>Removes white space and the sign from a text.</summary>
    public static ReadOnlySpan<char> Unsigned(string text, out bool isNegative)
    {
        var rest = text.AsSpan().Trim();
        isNegative = rest is ['-', ..];
        return rest is ['-' or '+', .. var digits] ? digits : rest;
    }

    /// <summary>
    /// Parses a number and its unit at the start of <c>rest</c>, and advances <c>rest</c> past them and any following white space.
    /// </summary>
    public static Quantity Take(ref ReadOnlySpan<char> rest)
    {
        var end = rest.IndexOfAnyExcept(s_numberCharacters) is >= 0 and var other ? other : rest.Length;
        if (SpacedEnd(rest, end) is var spaced && spaced > end)
        {
            end = rest[spaced..].IndexOfAnyExcept(s_numberCharacters) is >= 0 and var after ? spaced + after : rest.Length;
        }

        if (end > 0 && rest[end..] is ['e' or 'E', >= '0' and <= '9', ..] or ['e' or 'E', '+' or '-', >= '0' and <= '9', ..])
        {
            end = rest[(end + 2)..].IndexOfAnyExceptInRange('0', '9') is >= 0 and var digits ? end + 2 + digits : rest.Length;
        }

        var number = string.Concat(rest[..end].ToString().Where(static one => !s_spaces.Contains(one)));
        rest = rest[end..].TrimStart();
        var letters = 0;
        while (letters < rest.Length && char.IsLetter(rest[letters]))
        {
            letters++;
        }

        // Map the micro sign and the Greek letter mu to "u" first. They look alike, and in upper case both would look like an M.
        var unit = rest[..letters].ToString().Replace('\u00b5', 'u').Replace('\u03bc', 'u').ToUpperInvariant();
        rest = rest[letters..].TrimStart();
        return new Quantity(number, unit);
    }

    /// <summary>The number times the factor of its unit.</summary>
    /// <param name="factor">The factor of the unit, such as 1,024 for KiB; above zero.</param>
    /// <param name="isIndivisible">
    /// Whether the unit allows no fractions, as for bytes, so that the comma in "1,500" can only be a thousands separator.
    /// </param>
    /// <param name="advice">What to write instead of an ambiguous or too large number.</param>
    /// <returns>Null if the number is malformed, ambiguous or too large.</returns>
    public decimal? Times(decimal factor, bool isIndivisible, out string? advice)
    {
        const NumberStyles Styles = NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (
            Digits(isIndivisible, out advice) is not { } digits
            || !double.TryParse(digits, Styles, CultureInfo.InvariantCulture, out var rough)
        )
        {
            return null;
        }

        if (decimal.TryParse(digits, Styles, CultureInfo.InvariantCulture, out var number) && number <= ProductMax / Math.Max(1, factor))
        {
            return number == 0 && rough != 0 ? null : number * factor;
        }

        advice = "it is too large";
        return null;
    }

    /// <summary>The number without separators of thousands; null if they are misplaced, or if a comma might be a decimal mark.</summary>
    /// <inheritdoc cref="Times"/>
    public string? Digits(bool isIndivisible, out string? advice)
    {
        advice = null;
        var parts = Number.Split('_');
        if (!Array.TrueForAll(parts, static part => part is [>= '0' and <= '9', ..] && char.IsAsciiDigit(part[^1])) && parts.Length > 1)
        {
            return null;
        }

        var number = string.Concat(parts);
        var point = number.IndexOf('.', StringComparison.Ordinal);
        var groups = (point < 0 ? number : number[..point]).Split(',');
        if (!number.Contains(',', StringComparison.Ordinal))
        {
            // For a unit without fractions, "1.500" probably uses the point as a thousands separator. It is refused with advice.
            var isPointed = isIndivisible && number.Split('.') is [_, _, ..] pieces && AreThousands(pieces);
            advice = isPointed ? $"leave out separators of thousands: {number.Replace(".", "", StringComparison.Ordinal)}" : null;
            return isPointed ? null : number;
        }

        var plain = number.Replace(",", "", StringComparison.Ordinal);
        var isGrouped = AreThousands(groups) && number.LastIndexOf(',') < (point < 0 ? number.Length : point);
        if (isGrouped && (isIndivisible || groups.Length > 2 || point >= 0))
        {
            return plain;
        }

        advice =
            isGrouped ? $"the comma is ambiguous: write {plain} or {number.Replace(',', '.')}"
            : point < 0 && groups is [[_, ..], [_, ..]] && !isIndivisible ? $"write a decimal point: {number.Replace(',', '.')}"
            : null;
        return null;
    }

    /// <summary>Finds the end of a number whose groups are separated by spaces, as in "1 000 000".</summary>
    /// <param name="text">Starts with the number.</param>
    /// <param name="end">The end of its first group.</param>
    private static int SpacedEnd(ReadOnlySpan<char> text, int end)
    {
        var isFirstGroup = end <= 3 && text[..end] is [not '0', ..] && !text[..end].ContainsAnyExceptInRange('0', '9');
        while (
            isFirstGroup
            && text[end..] is [var space, >= '0' and <= '9', >= '0' and <= '9', >= '0' and <= '9', .. var after]
            && s_spaces.Contains(space)
            && after is not [(>= '0' and <= '9') or '_', ..]
        )
        {
            end += 4;
        }

        return end;
    }

    /// <summary>Whether digit groups form valid thousands: 1,000,000, or the Indian 10,00,000.</summary>
    private static bool AreThousands(string[] groups) =>
        groups is [[not '0', ..] and { Length: <= 3 } first, .. var middle, { Length: 3 }]
        && (middle.All(static group => group.Length == 3) || (first.Length <= 2 && middle.All(static group => group.Length == 2)))
        && groups.All(static group => group.All(char.IsAsciiDigit));
}
