using System.Globalization;

namespace Wetware.Linearizability.Files;

/// <summary>
/// A number from a history file that does not fit a <see cref="long"/>. It keeps all digits, so that different numbers never become equal.
/// </summary>
/// <param name="Digits">The sign and the digits, without zeros at either end.</param>
/// <param name="Exponent">The power of ten by which they are multiplied.</param>
internal sealed record ExactNumber(string Digits, long Exponent)
{
    /// <summary>The number of digits of the largest <see cref="long"/>.</summary>
    private const int WholeDigitsMax = 19;

    /// <summary>
    /// Parses a number into a long if possible, and else into an ExactNumber, so that 1 and 1.0 are equal. Returns null for other text.
    /// Takes linear time.
    /// </summary>
    public static object? Parse(string text)
    {
        if (Whole(text) is { } whole)
        {
            return whole;
        }

        var parts = text.TrimStart('-', '+').Split(['e', 'E'], 2);
        var halves = parts[0].Split('.', 2);
        var all = string.Concat(halves);
        if (
            all.Length == 0
            || !all.All(char.IsAsciiDigit)
            || (parts is [_, var power] ? Whole(power) : 0) is not (> int.MinValue and < int.MaxValue and var exponent)
        )
        {
            return null;
        }

        var digits = (text[0] == '-' ? "-" : "") + all.Trim('0');
        exponent += halves[0].Length - all.TrimEnd('0').Length;
        if (digits is "" or "-")
        {
            return 0L;
        }

        return exponent is >= 0 and < WholeDigitsMax && Whole(digits + new string('0', (int)exponent)) is { } small
            ? small
            : new ExactNumber(digits, exponent);
    }

    public override string ToString() =>
        Exponent switch
        {
            >= 0 and < WholeDigitsMax => Digits + new string('0', (int)Exponent),
            < 0 when -Exponent < Digits.TrimStart('-').Length => Digits.Insert(Digits.Length + (int)Exponent, "."),
            < 0 and > -WholeDigitsMax => (Digits[0] == '-' ? "-0." : "0.") + Digits.TrimStart('-').PadLeft((int)-Exponent, '0'),
            _ => string.Create(CultureInfo.InvariantCulture, $"{Digits}e{Exponent}"),
        };

    private static long? Whole(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole) ? whole : null;
}
