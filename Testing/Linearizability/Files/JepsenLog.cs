namespace Wetware.Linearizability.Files;

/// <summary>
/// Reads Jepsen's text log: <c>INFO jepsen.util - PROCESS :TYPE :FUNCTION VALUE</c>, with or without the part before the process. In this
/// format, a failed swap that names no error has found another value, which is an output like any other.
/// </summary>
internal static class JepsenLog
{
    private const string Logger = "jepsen.util";

    public static IEnumerable<FileEvent> Read(Scanner text)
    {
        while (text.BeginEvent())
        {
            var (number, line) = (text.Line, text.RestOfLine());
            var logger = line.IndexOf(Logger, StringComparison.Ordinal);
            var rest = logger < 0 ? line : line[(logger + Logger.Length)..].TrimStart(' ', '\t', '-', ':');
            if (!rest.StartsWith(":nemesis", StringComparison.Ordinal))
            {
                yield return Parse(number, rest);
            }
        }
    }

    private static FileEvent Parse(int line, string text)
    {
        using var reader = new StringReader(text);
        var words = text is [>= '0' and <= '9', ..] ? new EdnReader(new(reader, line, bufferChars: 64)).Items(Scanner.End) : [];
        return words switch
        {
            [long process, "fail", "cas", object?[] pair] => new(line, process, "ok", "cas", pair) { Result = false },
            [long process, string type, string function, var value, ..] => new(line, process, type, function, value),
            _ => throw new HistoryFormatException(line, "expected JSON Lines, EDN, or a Jepsen log line such as '0 :invoke :read nil'"),
        };
    }
}
