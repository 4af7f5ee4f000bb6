namespace Wetware.Core.Text;

/// <summary>Reads truth values: true, yes, on or 1, and false, no, off or 0, in any letter case.</summary>
internal static class BooleanText
{
    /// <exception cref="ValueException">The text is no truth value.</exception>
    public static bool Parse(string text) => Find(text) ?? throw new ValueException("true or false (also yes, no, on, off, 1, 0)", text);

    /// <summary>Parses a truth value; null if the text is not one.</summary>
    public static bool? Find(string text) =>
        text.Trim().ToUpperInvariant() switch
        {
            "TRUE" or "T" or "YES" or "Y" or "ON" or "1" or "ENABLE" or "ENABLED" => true,
            "FALSE" or "F" or "NO" or "N" or "OFF" or "0" or "DISABLE" or "DISABLED" => false,
            _ => null,
        };
}
