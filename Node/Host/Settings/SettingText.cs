using System.Globalization;

namespace Wetware.Host.Settings;

/// <summary>
/// Converts values to text and back: <c>90</c>, <c>1.5s</c>, <c>500ms</c>, <c>5m</c> and <c>00:01:30</c> are durations, <c>64MiB</c> is a
/// size.
/// </summary>
internal static class SettingText
{
    private static readonly (string Unit, decimal Factor)[] s_durations =
    [
        ("ms", 0.001m),
        ("s", 1m),
        ("m", 60m),
        ("h", 3_600m),
        ("d", 86_400m),
    ];

    private static readonly (string Unit, decimal Factor)[] s_sizes =
    [
        ("KiB", 1L << 10),
        ("MiB", 1L << 20),
        ("GiB", 1L << 30),
        ("TiB", 1L << 40),
    ];

    /// <summary>Parses a value.</summary>
    /// <param name="type">The type of the value. A nullable type counts as its underlying type.</param>
    /// <param name="text">The text from the user.</param>
    /// <returns>Null if the text is invalid.</returns>
    public static object? Parse(Type type, string text)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return type == typeof(string) ? text
            : type == typeof(bool) ? (bool.TryParse(text, out var flag) ? flag : null)
            : type == typeof(TimeSpan) ? ParseDuration(text)
            : type.IsEnum ? (Enum.TryParse(type, text, ignoreCase: true, out var named) && Enum.IsDefined(type, named) ? named : null)
            : ParseNumber(type, text);
    }

    /// <summary>Converts a value to the text that <see cref="Parse"/> reads.</summary>
    /// <param name="value">The value. Null gives an empty text.</param>
    /// <param name="isSize">Whether a number is a size in bytes.</param>
    public static string Format(object? value, bool isSize) =>
        value switch
        {
            null => "",
            bool flag => flag ? "true" : "false",
            TimeSpan duration => WithUnit((decimal)duration.Ticks / TimeSpan.TicksPerSecond, s_durations, "s"),
            IFormattable number and (int or long or ulong) when isSize => WithUnit(Convert.ToDecimal(number, null), s_sizes, ""),
            IFormattable other => other.ToString(null, CultureInfo.InvariantCulture),
            _ => value.ToString() ?? "",
        };

    /// <summary>Parses a duration; null if the text is invalid.</summary>
    public static TimeSpan? ParseDuration(string text)
    {
        if (text.Contains(':', StringComparison.Ordinal))
        {
            return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var duration) ? duration : null;
        }

        // A limit of many days is effectively none, and is far below the largest duration.
        return Measure(text, s_durations) is { } seconds && Math.Abs(seconds) < 1e9m
            ? new TimeSpan((long)(seconds * TimeSpan.TicksPerSecond))
            : null;
    }

    private static object? ParseNumber(Type type, string text)
    {
        try
        {
            return Measure(text, s_sizes) is { } number && decimal.IsInteger(number)
                ? Convert.ChangeType(number, type, CultureInfo.InvariantCulture)
                : null;
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    /// <summary>Parses a number with an optional unit.</summary>
    private static decimal? Measure(string text, (string Unit, decimal Factor)[] units)
    {
        var digits = text.AsSpan().TrimEnd("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");
        var unit = text.AsSpan(digits.Length);
        if (!decimal.TryParse(digits.TrimEnd(), CultureInfo.InvariantCulture, out var number) || Math.Abs(number) > ulong.MaxValue)
        {
            return null;
        }

        foreach (var (name, factor) in units)
        {
            if (unit.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return number * factor;
            }
        }

        return unit.IsEmpty ? number : null;
    }

    /// <summary>Uses the largest unit that gives a whole number.</summary>
    private static string WithUnit(decimal value, (string Unit, decimal Factor)[] units, string otherwise)
    {
        for (var i = units.Length - 1; i >= 0; i--)
        {
            var (unit, factor) = units[i];
            if (value != 0 && value % factor == 0)
            {
                return (value / factor).ToString("0", CultureInfo.InvariantCulture) + unit;
            }
        }

        return value.ToString("0.#######", CultureInfo.InvariantCulture) + otherwise;
    }
}
