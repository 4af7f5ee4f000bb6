using System.CommandLine;
using System.CommandLine.Completions;
using Wetware.Core.Text;
using Wetware.Host.Platform.Settings;

namespace Wetware.Cli.Parsing;

/// <summary>
/// Parses the values of options and arguments by the same rules as a node's settings, and rewrites them in the canonical form that
/// System.CommandLine accepts.
/// </summary>
internal static class SymbolValues
{
    public static bool IsFlag(Option option) => (Nullable.GetUnderlyingType(option.ValueType) ?? option.ValueType) == typeof(bool);

    /// <returns>One value, or the entries of a list.</returns>
    /// <exception cref="UsageException">The text is invalid.</exception>
    public static IEnumerable<string> Read(Option option, string text)
    {
        var texts =
            option is ListOption list ? list.Split(text)
            : option.ValueType.GetElementType() is { IsValueType: true } ? ListText.Split(text)
            : [text];
        return texts.DefaultIfEmpty(text).Select(one => Read(option, option.ValueType, option.Name, option.HelpName, one));
    }

    /// <exception cref="UsageException">The text is invalid.</exception>
    public static string Read(Argument argument, string text) =>
        // Refuse commas in a list of numbers: "1,234" can be two offsets or one.
        argument.ValueType.GetElementType()
            is { IsValueType: true }
        && text.Contains(',', StringComparison.Ordinal)
            ? throw new UsageException($"<{argument.Name}> takes numbers with spaces between them and without commas, not '{text}'.")
            : Read(argument, argument.ValueType, $"<{argument.Name}>", null, text);

    /// <summary>Splits texts of the form <c>name=value</c>. The last value of a name counts, and a name alone has an empty one.</summary>
    public static Dictionary<string, string> Pairs(IEnumerable<string> texts)
    {
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var parts in texts.Select(static text => text.Split('=', 2)))
        {
            pairs[parts[0]] = parts.Length > 1 ? parts[1] : "";
        }

        return pairs;
    }

    private static string Read(Symbol symbol, Type type, string name, string? placeholder, string text)
    {
        type = type.GetElementType() ?? Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(string))
        {
            // The placeholder or the completions list the choices, if there are any.
            var choices = placeholder?.Split('|') is [_, _, ..] listed
                ? listed
                : symbol.GetCompletions(CompletionContext.Empty).Select(static choice => choice.Label);
            return choices.FirstOrDefault(choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase)) ?? text;
        }

        if (type != typeof(bool) && (!(type.IsPrimitive || type.IsEnum) || HasOwnParser(symbol)))
        {
            return text;
        }

        try
        {
            return SettingText.Format(SettingText.Read(type, text, isSize: placeholder is "bytes" or "size"), isSize: false);
        }
        catch (ValueException failure)
        {
            throw new UsageException($"{name} {failure.Message}.");
        }
    }

    private static bool HasOwnParser(Symbol symbol) =>
        symbol.GetType().GetProperty(nameof(Option<>.CustomParser))?.GetValue(symbol) is not null;
}
