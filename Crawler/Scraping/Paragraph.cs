using System.Buffers;
using System.Text;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Collects inline content, and collapses its white space. Invariant: the content neither starts nor ends with a space or a line break.
/// </summary>
internal sealed class Paragraph
{
    private static readonly SearchValues<char> s_spaces = SearchValues.Create(" \t\n\f\r\u00A0");
    private readonly StringBuilder _open = new();
    private List<TextRun> _runs = [];
    private TextStyle _style;
    private Gap _gap;
    private long _length;

    private enum Gap
    {
        None,
        Space,
        LineBreak,
    }

    public bool IsEmpty => _runs.Count == 0 && _open.Length == 0;

    public bool EndsWithLineBreak => _gap == Gap.LineBreak;

    /// <summary>
    /// The character that would directly precede the next word; a space if the paragraph is empty or white space is pending.
    /// </summary>
    public char Last => _gap == Gap.None && _open.Length > 0 ? _open[^1] : ' ';

    public void AddSpace() => _gap = _gap == Gap.None ? Gap.Space : _gap;

    public void AddLineBreak() => _gap = Gap.LineBreak;

    public void AddWords(ReadOnlySpan<char> text, in TextStyle style)
    {
        while (text.IndexOfAny(s_spaces) is >= 0 and var length)
        {
            Add(text[..length], style);
            AddSpace();
            text = text[(length + 1)..];
        }

        Add(text, style);
    }

    /// <summary>Adds a text without collapsing its white space.</summary>
    public void Add(ReadOnlySpan<char> text, in TextStyle style)
    {
        if (!text.IsEmpty)
        {
            Begin(style, text.Length);
            _open.Append(text);
        }
    }

    public void AddImage(string url, string description, in TextStyle style)
    {
        Begin(style with { IsCode = false }, url.Length + description.Length);
        EndRun();
        _runs.Add(new(description, _style) { Image = url });
    }

    public void AddTex(string source, in TextStyle style)
    {
        Begin(style with { IsCode = false }, source.Length);
        EndRun();
        _runs.Add(new(source, _style) { IsTex = true });
    }

    /// <summary>Returns the content, and starts the next paragraph.</summary>
    public List<TextRun> Take()
    {
        EndRun();
        var runs = _runs;
        (_runs, _gap) = ([], Gap.None);
        return runs;
    }

    private void Begin(in TextStyle style, int length)
    {
        _length += length + (style.Link == _style.Link && _gap != Gap.LineBreak ? 0 : style.Link?.Length ?? 0);
        ItemList.RequireRoom(_length);
        if (_gap == Gap.LineBreak && !IsEmpty)
        {
            EndRun();
            _runs.Add(new("\n", default));
        }
        else if (_gap == Gap.Space && !IsEmpty)
        {
            SetStyle(_style.CommonWith(style));
            _open.Append(' ');
        }

        _gap = Gap.None;
        SetStyle(style);
    }

    private void SetStyle(in TextStyle style)
    {
        if (style != _style)
        {
            EndRun();
            _style = style;
        }
    }

    private void EndRun()
    {
        if (_open.Length > 0)
        {
            _runs.Add(new(_open.ToString(), _style));
            _open.Clear();
        }
    }
}
