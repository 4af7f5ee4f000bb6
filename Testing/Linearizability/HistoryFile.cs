using System.Diagnostics;
using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Files;

namespace Wetware.Linearizability;

/// <summary>A history that another program has recorded, in JSON, in Jepsen's EDN, or as Jepsen's text log.</summary>
public sealed class HistoryFile
{
    /// <summary>The number of characters at the start of a file that are examined to detect its format.</summary>
    private const int LookAheadChars = 256;

    private readonly EventPairing _events = new();
    private readonly HistoryOptions _options;

    /// <summary>
    /// The undecided result that every check returns if a limit stopped the reading before the end of the file; otherwise null.
    /// </summary>
    private CheckResult? _unread;
    private TimeSpan _readingTime;

    private HistoryFile(HistoryOptions options) => _options = options;

    /// <summary>The names of the models that files can be checked against.</summary>
    public static IReadOnlyList<string> Models { get; } =
    ["register", "cas-register", "map", "set", "counter", "queue", "lock", "multi-register", "unordered-queue"];

    /// <summary>Detects the format, and reads to the end.</summary>
    /// <exception cref="HistoryFormatException">A line is invalid, or there is no operation.</exception>
    public static HistoryFile Read(TextReader text, CancellationToken cancellationToken = default) =>
        ReadWith(text, HistoryOptions.Default, cancellationToken);

    /// <inheritdoc cref="Read"/>
    public static HistoryFile ReadWith(TextReader text, HistoryOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(options);
        var started = Stopwatch.GetTimestamp();
        var budget = Budget.Start(options.Timeout ?? TimeSpan.MaxValue, options.MemoryBytesMax ?? long.MaxValue, cancellationToken);
        var (file, scanner) = (new HistoryFile(options), new Scanner(text) { Budget = budget });
        try
        {
            foreach (var next in EventsOf(scanner))
            {
                file._events.Add(next);
                budget.Require(file._events.Bytes);
            }

            file._events.End(budget);
        }
        catch (BudgetException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            file._unread = CheckResult.Undecided(
                file._events.Operations,
                $"reading reached its {budget.Exhausted} budget in line {scanner.Line}"
            );
            return file;
        }

        file._readingTime = Stopwatch.GetElapsedTime(started);

        // An empty file is more likely a broken recorder than a correct system.
        return file._events.Operations.Count > 0 ? file : throw scanner.Bad("the history has no operations");
    }

    /// <summary>Checks the history against one of the <see cref="Models"/>. Its reports name the lines of the file.</summary>
    /// <exception cref="HistoryFormatException">The file has a call or an output that the model does not support.</exception>
    /// <exception cref="ArgumentException">There is no such model, or the option <c>Initial</c> is not a valid state for it.</exception>
    public CheckResult Check(string model, CheckOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= CheckOptions.Default;
        if (_options.MemoryBytesMax - _events.Bytes is { } left)
        {
            options = options with { MemoryBytesMax = Math.Min(options.MemoryBytesMax, Math.Max(1, left)) };
        }

        if (_options.Timeout - _readingTime is { } time)
        {
            options = options with { Deadline = Budget.Start(time, options.MemoryBytesMax, cancellationToken).Deadline };
        }

        return _unread ?? new Interpretations(_events, model, options, options.Start(cancellationToken)).Check(_options);
    }

    /// <summary>The line in which an operation is invoked.</summary>
    /// <param name="position">Its position, as in <see cref="CheckResult.Counterexample"/>.</param>
    public int LineOf(int position) => _events.Operations[position].Input.Line;

    private static IEnumerable<FileEvent> EventsOf(Scanner text)
    {
        text.BeginEvent();
        var start = Enumerable.Range(0, LookAheadChars).Select(text.Peek).Where(static one => one is not (' ' or '\t' or '\r' or '\n'));
        return start.Take(3).ToArray() switch
        {
            ['{', '"', ..] => JsonEvents.ReadLines(text),
            ['[', '{', '"'] => JsonEvents.ReadArray(text),
            ['[', var second, ..] when char.IsAsciiLetterOrDigit((char)second) => JepsenLog.Read(text),
            ['{' or '[' or '(' or '#' or ';', ..] => new EdnReader(text).Events(),
            _ => JepsenLog.Read(text),
        };
    }
}
