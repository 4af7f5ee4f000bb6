using System.Globalization;
using System.Text.Json;

namespace Wetware.Core.Text;

/// <summary>Explains an error in JSON to the author of the text. The framework counts lines from 0, and gives advice to programmers.</summary>
internal static class JsonErrors
{
    /// <summary>Returns text such as "line 2: the JSON object contains a trailing comma".</summary>
    public static string Explain(JsonException failure)
    {
        string[] ends = [" Path: ", " LineNumber: ", " at the end which is not supported in this mode"];
        var what = failure.Message.Split(ends, StringSplitOptions.None)[0].TrimEnd('.');
        what = what is [var first, >= 'a' and <= 'z', ..] ? char.ToLowerInvariant(first) + what[1..] : what;
        return failure.LineNumber is { } line ? string.Create(CultureInfo.InvariantCulture, $"line {line + 1}: {what}") : what;
    }
}
