using System.Text.RegularExpressions;

namespace Wetware.Linearizability.Files;

/// <summary>
/// Reads Jepsen's text log. An event is <c>PROCESS :TYPE :FUNCTION VALUE ERROR</c>, alone on its line or after the name of a logger. Other
/// lines are skipped in the output of a logger, and refused in a file of bare events.
/// </summary>
internal static partial class JepsenLog
{
    private const string Expected = "expected JSON Lines, EDN, or a Jepsen log line such as '0 :invoke :read nil'";

    public static IEnumerable<FileEvent> Read(Scanner text)
    {
        var (hasLogger, stray) = (false, default(int?));
        while (text.BeginEvent())
        {
            var (number, line) = (text.Line, text.RestOfLine());
            if (Logged().Match(line) is { Success: true } logged)
            {
                hasLogger = true;
                yield return Parse(number, line[logged.Groups["event"].Index..]);
            }
            else if (!hasLogger && Bare().IsMatch(line))
            {
                yield return Parse(number, line);
            }
            else if (!line.StartsWith(":nemesis", StringComparison.Ordinal))
            {
                // A line without a logger's name is skipped, because Jepsen's analysis may quote events after the run. But an event from an
                // unknown logger is refused, so that it is not silently lost.
                if (Anywhere().Match(line) is { Success: true, Index: > 0 })
                {
                    throw new HistoryFormatException(number, "this looks like an event, but not of the logger jepsen.util or jepsen.print");
                }

                stray ??= number;
            }
        }

        if (!hasLogger && stray is { } first)
        {
            throw new HistoryFormatException(first, Expected);
        }
    }

    private static FileEvent Parse(int line, string text)
    {
        using var reader = new StringReader(text);
        var scanner = new Scanner(reader, line, bufferChars: 64);

        // Read only the first four fields as EDN. The error after them can be any text.
        return new EdnReader(scanner).Take(4) is [long process, string type, string function, var value]
            ? new(line, process, type, function, value) { HasError = scanner.BeginEvent(), IsTextLog = true }
            : throw new HistoryFormatException(line, Expected);
    }

    [GeneratedRegex(
        @"jepsen\.(util|print)[\s:-]+(?<event>[0-9]+\s+(:|(invoke|ok|fail|info)\s))",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Logged();

    [GeneratedRegex(@"^[0-9]+[\s,]+:?(invoke|ok|fail|info)\b", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Bare();

    [GeneratedRegex(@"\b[0-9]+\s+:(invoke|ok|fail|info)\s+:", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Anywhere();
}
