namespace Wetware.Testing.Deterministic.Os;

/// <summary>The merged log of a run: the latest lines of all hosts, with their virtual times.</summary>
internal sealed class RunLog
{
    private const int LinesMax = 20_000;
    private const int LineCharactersMax = 4_000;

    /// <summary>The number of latest lines of the user's own code with which a failure report starts.</summary>
    private const int ApplicationLinesMax = 20;

    /// <summary>
    /// Part of a node's warning that is misleading when the simulator sets the node's peers. The log replaces it with <c>IsJoined</c>.
    /// </summary>
    private const string FoundsAlone = "this node founds a cluster of its own";
    private const string IsJoined = "this node would found a cluster of its own, but here the simulator joins the nodes";

    private readonly Queue<(TimeSpan Time, string Source, string Text)> _lines = [];
    private readonly Queue<(TimeSpan Time, string Source, string Text)> _ofApplication = [];

    /// <summary>The hosts whose peers the simulator sets.</summary>
    public List<string> JoinedHosts { get; } = [];

    /// <summary>The latest log lines of the user's own code, interleaved with the injected faults.</summary>
    public string OfApplication => Print(_ofApplication);

    /// <summary>Whether the category of a logger is the user's own.</summary>
    public static bool IsOfApplication(string category) => category.Split('.', '[')[0] is not ("Wetware" or "Microsoft" or "System");

    public void Add(TimeSpan time, string source, string text, bool isOfApplication)
    {
        if (text.Contains(FoundsAlone, StringComparison.Ordinal) && JoinedHosts.Contains(source))
        {
            text = text.Replace(FoundsAlone, IsJoined, StringComparison.Ordinal);
        }

        var line = (time, source, text[..Math.Min(text.Length, LineCharactersMax)]);
        Append(_lines, line, LinesMax);
        if (isOfApplication && !text.TrimStart().StartsWith("at ", StringComparison.Ordinal))
        {
            Append(_ofApplication, line, ApplicationLinesMax);
        }
    }

    public override string ToString() => Print(_lines);

    private static void Append<T>(Queue<T> lines, T line, int countMax)
    {
        if (lines.Count == countMax)
        {
            lines.Dequeue();
        }

        lines.Enqueue(line);
    }

    private static string Print(Queue<(TimeSpan Time, string Source, string Text)> lines) =>
        string.Concat(
            lines.Select(static line => FormattableString.Invariant($"{line.Time.TotalSeconds, 9:F4} {line.Source, -8} {line.Text}\n"))
        );
}
