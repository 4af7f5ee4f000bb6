using System.Globalization;
using System.Numerics;

namespace Wetware.Core.Text;

/// <summary>Reads numbers: <c>1000000</c>, <c>1_000_000</c>, <c>1,000,000</c>, <c>1e6</c>, <c>1000k</c>, <c>0xff</c> and <c>1.5</c>.</summary>
internal static class NumberText
{
    private const string AnyWhole = "a whole number such as 1000";

    /// <summary>Reads a whole number.</summary>
    /// <exception cref="ValueException">The text is no whole number, or the type cannot hold it.</exception>
    public static T Whole<T>(string text)
        where T : IBinaryInteger<T>, IMinMaxValue<T> => Narrow<T>(Whole(text), AnyWhole, text);

    /// <summary>Reads a whole number as a decimal, without checking the range of an integer type.</summary>
    /// <exception cref="ValueException">The text is no whole number.</exception>
    public static decimal Whole(string text)
    {
        var rest = Quantity.Unsigned(text, out var isNegative);
        if (rest is ['0', 'x' or 'X', .. var digits])
        {
            var hex = digits.ToString().Replace("_", "", StringComparison.Ordinal);
            return ulong.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var bits) && !hex.EndsWith('\0')
                ? (isNegative ? -(decimal)bits : bits)
                : throw new ValueException(AnyWhole, text);
        }

        var quantity = Quantity.Take(ref rest);
        string? advice = null;
        return
            rest.IsEmpty
            && quantity.Unit is "" or "K"
            && quantity.Times(quantity.Unit is "" ? 1 : 1000, isIndivisible: quantity.Unit is "", out advice) is { } number
            && decimal.IsInteger(number)
            ? decimal.Truncate(isNegative ? -number : number)
            : throw new ValueException(AnyWhole, text, advice);
    }

    /// <summary>Reads a finite number that can have a fraction.</summary>
    /// <exception cref="ValueException">The text is no such number.</exception>
    public static T Real<T>(string text)
        where T : IFloatingPointIeee754<T>
    {
        var rest = Quantity.Unsigned(text, out var isNegative);
        var quantity = Quantity.Take(ref rest);
        string? advice = null;
        return
            rest.IsEmpty
            && quantity.Unit is ""
            && T.TryParse(
                quantity.Digits(isIndivisible: false, out advice),
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var number
            )
            && T.IsFinite(number)
            ? (isNegative ? -number : number)
            : throw new ValueException("a number such as 2 or 1.5", text, advice);
    }

    /// <summary>Converts a whole number to a type that must hold it.</summary>
    /// <exception cref="ValueException">It is out of the range of the type.</exception>
    public static T Narrow<T>(decimal number, string expected, string text)
        where T : IBinaryInteger<T>, IMinMaxValue<T>
    {
        var (min, max) = (decimal.CreateSaturating(T.MinValue), decimal.CreateSaturating(T.MaxValue));
        return number >= min && number <= max
            ? T.CreateChecked(number)
            : throw new ValueException(
                expected,
                text,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"the {(number < min ? "minimum" : "maximum")} is {(number < min ? min : max):N0}"
                )
            );
    }
}
