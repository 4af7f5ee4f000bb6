using System.Buffers;
using System.Globalization;
using System.Text;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Writes elements as plain text or as Markdown (CommonMark with tables), in one pass with bounded output.</summary>
internal sealed class PageText
{
    private static readonly SearchValues<char> s_spaces = SearchValues.Create(" \t\n\f\r\u00A0");
    private static readonly SearchValues<char> s_marks = SearchValues.Create(@"\`*_[]<>|#");

    private readonly StringBuilder _text = new();
    private readonly PageTree _tree;
    private readonly bool _isMarkdown;
    private readonly bool _isMain;

    /// <summary>What each line starts with, inside quotes and lists.</summary>
    private string _indent = "";

    /// <summary>What the next line starts with instead, if marks of blocks open on it.</summary>
    private string? _lineStart;

    /// <summary>The marks that open before the next word. An element without words leaves none.</summary>
    private string _opening = "";

    /// <summary>The line ends before the next word, or -1 for a space.</summary>
    private int _gap;
    private bool _isOneLine;

    private PageText(PageTree tree, bool isMarkdown, bool isMain) => (_tree, _isMarkdown, _isMain) = (tree, isMarkdown, isMain);

    /// <summary>The text of an element on one line.</summary>
    public static string Words(IElement element, PageTree tree)
    {
        var writer = new PageText(tree, isMarkdown: false, isMain: false) { _isOneLine = true };
        writer.WriteChildren(element);
        return writer._text.ToString();
    }

    /// <summary>The main element, or else the only article, or else the body; without what surrounds the content of most pages.</summary>
    public static string Main(PageTree tree, bool isMarkdown)
    {
        var all = Enumerable.Range(0, tree.Count).Select(i => tree[i].Element);
        var main = all.FirstOrDefault(static one =>
            (one.LocalName == "main" || one.GetAttribute("role") == "main") && !one.HasAttribute("hidden")
        ) ?? (tree.Named("article").Take(2).ToArray() is [var only] ? only : tree.Named("body").FirstOrDefault() ?? tree[0].Element);
        var writer = new PageText(tree, isMarkdown, isMain: true);
        writer.WriteChildren(main);
        return writer._text.ToString();
    }

    private static bool IsAround(IElement element) =>
        element.LocalName is "nav" or "aside" or "footer" or "dialog" or "button" or "select" or "svg" or "noscript" or "iframe" or "head"
        || (element.LocalName == "header" && element.Closest("article,main,section,[role=main]") is null)
        || element.GetAttribute("role") is "navigation" or "banner" or "contentinfo" or "complementary" or "search" or "dialog"
        || element.HasAttribute("hidden");

    private void WriteChildren(INode parent)
    {
        var (children, number) = (parent.ChildNodes, 0);
        for (var i = 0; i < children.Length; i++)
        {
            _tree.CheckTime();
            if (children[i] is IText text)
            {
                WriteWords(text.Data);
            }
            else if (children[i] is IElement { LocalName: not ("script" or "style" or "template") } child && !(_isMain && IsAround(child)))
            {
                Write(child, child.LocalName is "li" or "tr" ? ++number : 0);
            }
        }
    }

    private void Write(IElement element, int number)
    {
        switch (element.LocalName)
        {
            case "br":
                Break(_isMarkdown && _gap < 1 && !_isOneLine && _text.Length > 0 ? 2 : 1);
                break;
            case ['h', >= '1' and <= '6' and var level]:
                WriteBlock(element, 2, new string('#', level - '0') + " ", "", isOneLine: true);
                break;
            case "li":
                var mark = element.ParentElement?.LocalName == "ol" ? number.ToString(CultureInfo.InvariantCulture) + ". " : "* ";
                WriteBlock(element, 1, mark, new string(' ', mark.Length));
                break;
            case "ul" or "ol":
                WriteBlock(element, element.ParentElement?.LocalName == "li" ? 1 : 2, "", "");
                break;
            case "blockquote":
                WriteBlock(element, 2, "> ", "> ");
                break;
            case "pre" when !_isOneLine:
                WriteCode(element.TextContent.Trim('\n'));
                break;
            // A table within a cell shows that the outer one is only for layout.
            case "tr" when !_isOneLine && element.Children.All(static cell => cell.QuerySelector("table") is null):
                WriteRow(
                    element,
                    isFirst: number == 1 && element.ParentElement?.PreviousElementSibling?.LocalName is not ("thead" or "tbody")
                );
                break;
            case "p" or "table" or "hr" or "pre" or "figure" or "dl":
                WriteBlock(element, 2, "", "");
                break;
            case "div" or "section" or "article" or "main" or "header" or "footer" or "nav" or "aside" or "address" or "form" or "details":
            case "summary" or "figcaption" or "caption" or "dt" or "dd" or "tr" or "td" or "th" or "option" or "fieldset":
                WriteBlock(element, _isMarkdown ? 2 : 1, "", "");
                break;
            default:
                WriteInline(element);
                break;
        }
    }

    private void WriteInline(IElement element)
    {
        var (open, close) = (_isMarkdown ? element.LocalName : "") switch
        {
            "b" or "strong" => ("**", "**"),
            "i" or "em" => ("*", "*"),
            "del" or "s" => ("~~", "~~"),
            "a" when Target(element, "href") is { } url => ("[", $"]({url})"),
            _ => ("", ""),
        };
        if (_isMarkdown && element.LocalName == "img" && Target(element, "src") is { } source)
        {
            Append($"![{Escape(string.Join(' ', (element.GetAttribute("alt") ?? "").Split()))}]({source})");
        }
        else if (_isMarkdown && element.LocalName == "code" && Words(element, _tree) is { Length: > 0 } code)
        {
            Append(code.Contains('`', StringComparison.Ordinal) ? $"{FenceFor(code, 2)} {code} {FenceFor(code, 2)}" : $"`{code}`");
        }
        else
        {
            var (before, length) = (_opening, _text.Length);
            _opening += open;
            WriteChildren(element);
            _opening = _text.Length == length ? before : "";
            _text.Append(_text.Length == length ? "" : close);
        }
    }

    private void WriteBlock(IElement element, int gap, string mark, string indent, bool isOneLine = false)
    {
        Break(gap);
        var (before, length, hasMarks) = ((_opening, _indent, _isOneLine), _text.Length, _isMarkdown && !_isOneLine);
        // The mark takes the place of the indent on the first line.
        _opening += hasMarks ? mark : "";
        var outer = _lineStart;
        _lineStart ??= _indent;
        _indent += hasMarks ? indent : "";
        _isOneLine |= isOneLine;
        WriteChildren(element);
        (_opening, _lineStart) = _text.Length == length ? (before._opening, outer) : ("", null);
        (_indent, _isOneLine) = (before._indent, before._isOneLine);
        Break(gap);
    }

    private void WriteRow(IElement row, bool isFirst)
    {
        var cells = 0;
        Break(1);
        _isOneLine = true;
        foreach (var cell in row.Children)
        {
            Append(
                _isMarkdown ? "| "
                : cells > 0 ? "\t"
                : ""
            );
            var length = _text.Length;
            WriteChildren(cell);
            (_gap, cells) = (0, cells + 1);
            _text.Append(_isMarkdown && _text.Length > length ? " " : "");
        }

        _isOneLine = false;
        if (_isMarkdown && cells > 0)
        {
            Append(isFirst ? $"|\n{_indent}{string.Concat(Enumerable.Repeat("| --- ", cells))}|" : "|");
        }

        Break(1);
    }

    private void WriteCode(string code)
    {
        Break(2);
        var fence = FenceFor(code, 3);
        foreach (var line in (_isMarkdown ? $"{fence}\n{code}\n{fence}" : code).AsSpan().EnumerateLines())
        {
            Append(line);
            _gap = 1;
        }

        Break(2);
    }

    private void WriteWords(ReadOnlySpan<char> text)
    {
        while (!text.IsEmpty)
        {
            var length = text.IndexOfAny(s_spaces) is >= 0 and var space ? space : text.Length;
            if (length > 0)
            {
                Append(_isMarkdown ? Escape(text[..length].ToString()) : text[..length]);
            }

            _gap = _gap == 0 && length < text.Length ? -1 : _gap;
            text = text[Math.Min(length + 1, text.Length)..];
        }
    }

    private void Break(int lines) =>
        _gap =
            !_isOneLine ? Math.Max(_gap, lines)
            : _gap > 0 ? _gap
            : -1;

    private void Append(ReadOnlySpan<char> word)
    {
        var start = _lineStart ?? _indent;
        if (_gap > 0 && _text.Length > 0)
        {
            _text.Append(_gap > 1 ? $"\n{start.TrimEnd()}\n" : "\n").Append(start);
        }
        else if (_gap < 0 && _text.Length > 0 && !char.IsWhiteSpace(_text[^1]))
        {
            _text.Append(' ');
        }

        if (_text.Length + word.Length > ScrapeLimits.ItemBytesMax)
        {
            throw ItemList.TooLarge();
        }

        _text.Append(_opening).Append(word);
        (_gap, _opening, _lineStart) = (0, "", null);
    }

    /// <summary>A link that can be followed, and cannot end its brackets. Others, such as scripts, stay text.</summary>
    private string? Target(IElement element, string attribute) =>
        _tree.Resolve(element.GetAttribute(attribute)) is { } url && url.Split(':', 2)[0] is "http" or "https" or "mailto"
            ? url.Replace("(", "%28", StringComparison.Ordinal)
                .Replace(")", "%29", StringComparison.Ordinal)
                .Replace(" ", "%20", StringComparison.Ordinal)
            : null;

    /// <summary>More backticks than the code has in a row.</summary>
    private static string FenceFor(string code, int least)
    {
        var run = 0;
        foreach (var one in code)
        {
            run = one == '`' ? run + 1 : 0;
            least = Math.Max(least, run + 1);
        }

        return new string('`', least);
    }

    private static string Escape(string word) =>
        word.AsSpan().ContainsAny(s_marks) ? string.Concat(word.Select(static one => s_marks.Contains(one) ? $"\\{one}" : $"{one}")) : word;
}
