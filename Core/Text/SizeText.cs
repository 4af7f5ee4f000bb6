using System.Globalization;
using System.Numerics;

namespace Wetware.Core.Text;

/// <summary>
/// Reads and writes sizes in bytes. <c>10MB</c> counts in powers of 1,000, and <c>10MiB</c> and <c>10Mi</c> in powers of 1,024. A unit of
/// one letter, other than B, is refused: other tools read <c>10m</c> as megabytes, as mebibytes, or as thousandths.
/// </summary>
internal static class SizeText
{
    private const string Expected = "a size such as 4096, 10MB or 64MiB";
    private const string Prefixes = "KMGTP";

    /// <summary>Reads a size. A fraction of a byte, as in 0.1MiB, is dropped.</summary>
    /// <exception cref="ValueException">The text is no size, or the type cannot hold it.</exception>
    public static T Parse<T>(string text)
        where T : IBinaryInteger<T>, IMinMaxValue<T> => NumberText.Narrow<T>(Parse(text), Expected, text);

    /// <summary>Reads a size as a decimal, without checking the range of an integer type.</summary>
    /// <exception cref="ValueException">The text is no size.</exception>
    public static decimal Parse(string text)
    {
        var rest = Quantity.Unsigned(text, out var isNegative);
        if (rest is ['0', 'x' or 'X', ..])
        {
            return NumberText.Whole(text);
        }

        var quantity = Quantity.Take(ref rest);
        var (factor, number) = (FactorOf(quantity.Unit), quantity.Number);
        var advice =
            quantity.Unit is [var letter] && Prefixes.Contains(letter, StringComparison.Ordinal) && number.Length > 0
                ? $"write {number}{letter}B for powers of 1,000, or {number}{letter}iB for powers of 1,024"
                : null;

        // A comma can separate thousands or a fraction. "1,024MiB" is accepted as 1024 MiB, because 1.024 MiB is no whole number of bytes.
        // "1,500MiB" could be either, and is refused.
        var asFraction =
            number.Split(',') is [var whole, { Length: 3 } thousandths] && factor > 1
                ? new Quantity($"{whole}.{thousandths}", "").Times(factor, isIndivisible: false, out _)
                : null;
        var isIndivisible = factor == 1 || (asFraction is { } some && !decimal.IsInteger(some));
        return
            rest.IsEmpty
            && factor > 0
            && quantity.Times(factor, isIndivisible, out advice) is { } bytes
            && (decimal.IsInteger(bytes) || (factor > 1 && bytes >= 1))
            ? decimal.Truncate(isNegative ? -bytes : bytes)
            : throw new ValueException(Expected, text, advice);
    }

    /// <summary>Writes a size with the largest binary unit that gives a whole number.</summary>
    public static string Format(decimal bytes)
    {
        var power = 0;
        for (; power < 4 && bytes != 0 && bytes % 1024 == 0; power++)
        {
            bytes /= 1024;
        }

        return bytes.ToString("0", CultureInfo.InvariantCulture) + (power == 0 ? "" : Prefixes[power - 1] + "iB");
    }

    /// <returns>The number of bytes in the unit; zero for an unknown unit.</returns>
    private static decimal FactorOf(string unit)
    {
        if (unit is "" or "B" or "BYTE" or "BYTES")
        {
            return 1;
        }

        // "megabytes" is MB, and "mebibytes" is MiB.
        var word = unit.EndsWith('S') ? unit[..^1] : unit;
        unit =
            word is "KILOBYTE" or "MEGABYTE" or "GIGABYTE" or "TERABYTE" or "PETABYTE" ? $"{unit[0]}B"
            : word is "KIBIBYTE" or "MEBIBYTE" or "GIBIBYTE" or "TEBIBYTE" or "PEBIBYTE" ? $"{unit[0]}I"
            : unit;
        var (power, factor) = (Prefixes.IndexOf(unit[0], StringComparison.Ordinal) + 1, 1m);
        var radix =
            unit[1..] is "B" ? 1000
            : unit[1..] is "I" or "IB" ? 1024
            : 0;
        for (var i = 0; i < power; i++)
        {
            factor *= radix;
        }

        return power == 0 ? 0 : factor;
    }
}
