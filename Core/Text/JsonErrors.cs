using System.Globalization;
using System.Text.Json;

namespace Wetware.Core.Text;

/// <summary>
/// Rewords a JSON parse error for the person who wrote the JSON. The messages of .NET count lines from 0, and give advice meant for
/// programmers.
/// </summary>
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
