using System.Globalization;
using Microsoft.Extensions.Logging;
using Wetware.Core.Text;

namespace Wetware.Host.Platform.Settings;

/// <summary>Converts values to text and back, with the reader that fits their type.</summary>
internal static class SettingText
{
    /// <summary>Parses a value. A whole number is parsed as a size, so it can have a unit such as MiB.</summary>
    /// <param name="type">The type of the value. A nullable type counts as its underlying type.</param>
    /// <param name="text">The text from the user.</param>
    /// <returns>Null if the text is invalid.</returns>
    public static object? Parse(Type type, string text)
    {
        try
        {
            return Read(type, text, isSize: true);
        }
        catch (ValueException)
        {
            return null;
        }
    }

    /// <summary>Parses a value.</summary>
    /// <param name="type">The type of the value. A nullable type counts as its underlying type.</param>
    /// <param name="text">The text from the user.</param>
    /// <param name="isSize">Whether a number is a size in bytes.</param>
    /// <exception cref="ValueException">The text is invalid.</exception>
    public static object Read(Type type, string text, bool isSize)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return type == typeof(string) ? text
            : type == typeof(bool) ? BooleanText.Parse(text)
            : type == typeof(TimeSpan) ? DurationText.Parse(text)
            : type == typeof(double) ? NumberText.Real<double>(text)
            : type == typeof(LogLevel) ? ReadLogLevel(text)
            : type.IsEnum ? ReadName(type, text)
            : ReadWhole(type, text, isSize);
    }

    /// <summary>Converts a value to the text that <see cref="Parse"/> reads.</summary>
    /// <param name="value">The value. Null gives an empty text.</param>
    /// <param name="isSize">Whether a number is a size in bytes.</param>
    public static string Format(object? value, bool isSize) =>
        value switch
        {
            null => "",
            bool flag => flag ? "true" : "false",
            TimeSpan duration => DurationText.Format(duration),
            int or long or ulong when isSize => SizeText.Format(Convert.ToDecimal(value, CultureInfo.InvariantCulture)),
            IFormattable other => other.ToString(null, CultureInfo.InvariantCulture),
            _ => value.ToString() ?? "",
        };

    /// <summary>Also takes the short names that logs and other tools use.</summary>
    private static LogLevel ReadLogLevel(string text) =>
        text.Trim().ToUpperInvariant() switch
        {
            "INFO" => LogLevel.Information,
            "WARN" => LogLevel.Warning,
            "CRIT" or "FATAL" => LogLevel.Critical,
            "OFF" => LogLevel.None,
            _ => (LogLevel)ReadName(typeof(LogLevel), text),
        };

    /// <summary>
    /// Parses the name of one enum value. Commas are refused, because <c>Enum.TryParse</c> would combine several names into another value.
    /// </summary>
    private static object ReadName(Type type, string text) =>
        !text.Contains(',', StringComparison.Ordinal)
        && Enum.TryParse(type, text, ignoreCase: true, out var named)
        && Enum.IsDefined(type, named)
            ? named
            : throw new ValueException("one of " + string.Join(", ", Enum.GetNames(type)).ToLowerInvariant(), text);

    /// <summary>A count can have a binary unit too, as in a WebAssembly fuel limit of 1GiB.</summary>
    private static object ReadWhole(Type type, string text, bool isSize)
    {
        var number = isSize || text.EndsWith("iB", StringComparison.OrdinalIgnoreCase) ? SizeText.Parse(text) : NumberText.Whole(text);
        try
        {
            return Convert.ChangeType(number, type, CultureInfo.InvariantCulture);
        }
        catch (OverflowException)
        {
            throw new ValueException(isSize ? "a size" : "a whole number", text, number < 0 ? "it cannot be negative" : "it is too large");
        }
    }
}
