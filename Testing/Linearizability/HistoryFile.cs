using Wetware.Linearizability.Files;

namespace Wetware.Linearizability;

/// <summary>A history that another program has recorded, in JSON Lines, in Jepsen's EDN, or as Jepsen's text log.</summary>
public sealed class HistoryFile
{
    /// <summary>How far the first name of a file may be from its first brace.</summary>
    private const int LookAheadChars = 256;

    private readonly List<Operation<FileCall, bool>> _operations;

    private HistoryFile(List<Operation<FileCall, bool>> operations) => _operations = operations;

    /// <summary>The names of the models that files can be checked against.</summary>
    public static IReadOnlyList<string> Models { get; } = ["register", "cas-register", "map", "set", "counter", "queue", "lock"];

    /// <summary>Detects the format, and reads to the end.</summary>
    /// <exception cref="HistoryFormatException">A line is invalid, or there is no operation.</exception>
    public static HistoryFile Read(TextReader text, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(text);
        var (scanner, pairing) = (new Scanner(text), new EventPairing());
        foreach (var next in EventsOf(scanner))
        {
            cancellationToken.ThrowIfCancellationRequested();
            pairing.Add(next);
        }

        // An empty file is more likely a broken recorder than a correct system.
        return pairing.Operations.Count > 0 ? new(pairing.Operations) : throw scanner.Bad("the history has no operations");
    }

    /// <summary>Checks the history against one of the <see cref="Models"/>. Its reports name the lines of the file.</summary>
    /// <exception cref="HistoryFormatException">The model does not have a call of the file.</exception>
    /// <exception cref="ArgumentException">There is no such model.</exception>
    public CheckResult Check(string model, CheckOptions? options = null, CancellationToken cancellationToken = default) =>
        new FileModels(_operations, options, cancellationToken).Check(model);

    /// <summary>The line in which an operation is invoked.</summary>
    /// <param name="position">Its position, as in <see cref="CheckResult.Counterexample"/>.</param>
    public int LineOf(int position) => _operations[position].Input.Line;

    private static IEnumerable<FileEvent> EventsOf(Scanner text)
    {
        text.BeginEvent();
        var next = Enumerable.Range(1, LookAheadChars).Select(text.Peek).Where(static one => one is not (' ' or '\t' or '\r' or '\n'));
        return (text.Peek(), next.FirstOrDefault()) switch
        {
            ('{', '"') => JsonLines.Read(text),
            ('[', '{') when next.ElementAtOrDefault(1) == '"' => throw text.Bad("write one JSON object on each line, not an array"),
            ('{' or '[' or '(' or '#' or ';', _) => new EdnReader(text).Events(),
            _ => JepsenLog.Read(text),
        };
    }
}
