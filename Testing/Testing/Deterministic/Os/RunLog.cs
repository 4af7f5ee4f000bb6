namespace Wetware.Testing.Deterministic.Os;

/// <summary>The latest lines of all hosts, in virtual time.</summary>
internal sealed class RunLog
{
    private const int LinesMax = 20_000;
    private const int LineCharactersMax = 4_000;

    private readonly Queue<(TimeSpan Time, string Source, string Text)> _lines = [];

    public void Add(TimeSpan time, string source, string text)
    {
        if (_lines.Count == LinesMax)
        {
            _lines.Dequeue();
        }

        _lines.Enqueue((time, source, text[..Math.Min(text.Length, LineCharactersMax)]));
    }

    public override string ToString() =>
        string.Concat(
            _lines.Select(static line => FormattableString.Invariant($"{line.Time.TotalSeconds, 9:F4} {line.Source, -8} {line.Text}\n"))
        );
}
