using System.Globalization;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Writes elements as plain text or as GitHub Flavored Markdown. Texts that a browser displays separately are separated by spaces or line
/// breaks.
/// </summary>
internal sealed class PageText
{
    /// <summary>The largest number of a list item (CommonMark, section 5.2).</summary>
    private const int NumberMax = 999_999_999;

    private readonly BlockWriter _blocks = new();
    private readonly Paragraph _paragraph = new();
    private readonly PageTree _tree;
    private readonly MainContent? _content;
    private readonly bool _isMarkdown;
    private TextStyle _style;
    private Flow _flow;

    /// <summary>
    /// The state after the last numbered list item: its end in the output, the number that a Markdown renderer would give the next item,
    /// and its delimiter.
    /// </summary>
    private (int End, long Next, char Delimiter) _numbered = (-1, 0, '.');

    private PageText(PageTree tree, MainContent? content, bool isMarkdown) => (_tree, _content, _isMarkdown) = (tree, content, isMarkdown);

    /// <summary>
    /// What separates blocks in the output. Headings and table cells must stay on one line, so they cannot contain paragraphs.
    /// </summary>
    private enum Flow
    {
        Paragraphs,
        LineBreaks,
        Spaces,
    }

    /// <summary>The text of an element on one line.</summary>
    public static string Words(IElement element, PageTree tree) =>
        Formulas.Of(element, tree)?.Text ?? new PageText(tree, content: null, isMarkdown: false).CellOf(element, Flow.Spaces);

    public static string Main(PageTree tree, MainContent content, bool isMarkdown)
    {
        var writer = new PageText(tree, content, isMarkdown);
        foreach (var root in content.Roots)
        {
            writer.Write(root);
            writer.EndBlock(isApart: true);
        }

        return writer._blocks.ToString();
    }

    /// <summary>Whether browsers put an element on lines of its own (WHATWG HTML, "Rendering").</summary>
    public static bool IsBlock(IElement element) =>
        element.LocalName
            is "p"
                or "div"
                or "li"
                or "ul"
                or "ol"
                or "dl"
                or "dt"
                or "dd"
                or "pre"
                or "blockquote"
                or ['h', (>= '1' and <= '6') or 'r']
                or "table"
                or "caption"
                or "tr"
                or "td"
                or "th"
                or "section"
                or "article"
                or "main"
                or "header"
                or "footer"
                or "nav"
                or "aside"
                or "address"
                or "form"
                or "fieldset"
                or "legend"
                or "details"
                or "summary"
                or "figure"
                or "figcaption"
                or "option"
                or "center"
                or "hgroup"
                or "menu"
                or "dir"
                or "search"
                or "dialog"
                or "xmp"
                or "listing"
                or "plaintext"
                or "title"
                or "body";

    private static long? NumberOf(IElement element, string attribute) =>
        int.TryParse(element.GetAttribute(attribute), CultureInfo.InvariantCulture, out var number) ? number : null;

    private bool IsShown(IElement element) =>
        element.LocalName is not ("script" or "style" or "template" or "annotation" or "annotation-xml" or "rp")
        && _content?.Omits(element) != true
        && !CodeText.IsLineNumber(element);

    private void WriteChildren(IElement parent)
    {
        var children = parent.ChildNodes;
        for (var i = 0; i < children.Length; i++)
        {
            if (children[i] is not IElement element || !Twins.IsRepeat(Beside(i, -1), element, Beside(i, 1)))
            {
                WriteNode(children[i]);
            }
        }

        IElement? Beside(int at, int step)
        {
            for (at += step; at >= 0 && at < children.Length; at += step)
            {
                if (children[at] is not IComment && !(children[at] is IText text && string.IsNullOrWhiteSpace(text.Data)))
                {
                    return children[at] is IElement other && _content?.Omits(other) != true ? other : null;
                }
            }

            return null;
        }
    }

    private void WriteNode(INode node)
    {
        _tree.CheckTime();
        switch (node)
        {
            case IText text when _content?.Omits(text) != true:
                _paragraph.AddWords(text.Data, _style);
                break;
            case IElement element when (Formulas.IsSource(element) || IsShown(element)) && Formulas.Of(element, _tree) is { } formula:
                WriteFormula(
                    formula.Text,
                    formula.IsTex,
                    isApart: IsBlock(element) || element.GetAttribute("display") is "block" or "true"
                );
                break;
            case IElement element when IsShown(element):
                Write(element);
                break;
            case IElement element when IsBlock(element):
                EndBlock(_isMarkdown);
                break;
            case IElement { LocalName: "button" or "select" or "svg" or "iframe" }:
                _paragraph.AddSpace();
                break;
        }
    }

    private void Write(IElement element)
    {
        switch (element.LocalName)
        {
            case "br" when _flow == Flow.Spaces || _paragraph.EndsWithLineBreak:
                EndBlock(isApart: true);
                break;
            case "br":
                _paragraph.AddLineBreak();
                break;
            case "table" when _flow != Flow.Spaces && CodeText.IsListing(element) && element.QuerySelector("pre") is null:
            case "pre" or "xmp" or "listing" or "plaintext" when _flow != Flow.Spaces:
                WriteCode(element);
                break;
            case var _ when !IsBlock(element):
                WriteInline(element);
                break;
            case var _ when _flow != Flow.Paragraphs:
                WriteBlock(element, isApart: false);
                break;
            case ['h', >= '1' and <= '6' and var level] when !element.Children.Any(static one => one.LocalName is "pre" or "table"):
                EndBlock(isApart: true);
                WriteApart(LineOf(element, Flow.Spaces), _isMarkdown ? new string('#', level - '0') + " " : "", "");
                break;
            case "ul" or "ol" or "menu" or "dir":
                WriteList(element);
                break;
            case "blockquote":
                EndBlock(isApart: true);
                WriteContainer(element, "> ", "> ");
                _blocks.Separate();
                break;
            case "table" when element is IHtmlTableElement table && TableGrid.IsData(table):
                WriteTable(table);
                break;
            default:
                WriteBlock(element, _isMarkdown || element.LocalName is "p" or "table" or "hr" or "figure" or "dl");
                break;
        }
    }

    private void WriteFormula(string text, bool isTex, bool isApart)
    {
        // Add a space before a formula that follows a digit, so that their digits do not merge into one number.
        if (isApart || (text.Length > 0 && char.IsDigit(_paragraph.Last)))
        {
            _paragraph.AddSpace();
        }

        if (isTex && _isMarkdown && text.Length > 0)
        {
            _paragraph.AddTex(text, _style);
        }
        else
        {
            _paragraph.AddWords(text, _style);
        }

        if (isApart)
        {
            _paragraph.AddSpace();
        }
    }

    private void WriteInline(IElement element)
    {
        if (ImageSource.EmojiOf(element) is { } emoji)
        {
            _paragraph.AddWords(emoji, _style);
            return;
        }

        if (
            _isMarkdown
            && element.LocalName == "img"
            && ImageSource.References(element).Select(Target).FirstOrDefault(static one => one is not null) is { } source
        )
        {
            _paragraph.AddImage(source, string.Join(' ', (element.GetAttribute("alt") ?? "").Split()), _style);
            return;
        }

        var outer = _style;
        var (open, close) = element.LocalName switch
        {
            "img" or "input" or "button" or "textarea" or "text" => (" ", " "),
            _ when Twins.IsSpoken(element) && element.TextContent.Any(char.IsLetterOrDigit) => (" ", " "),
            // Hidden text, such as a sort key, and the name of an icon are not part of the adjacent word. Separate them by spaces.
            _ when element.Attributes.Length > 0 && (Boilerplate.IsHidden(element) || ImageSource.IsNamedIcon(element)) => (" ", " "),
            "rt" => ("(", ")"),
            _ => ScriptMarks.Of(element, _paragraph.Last),
        };
        _paragraph.AddWords(open, outer);
        _style = (_isMarkdown ? element.LocalName : "") switch
        {
            "b" or "strong" when !outer.IsCode => outer with { IsStrong = true },
            "i" or "em" when !outer.IsCode => outer with { IsEmphasized = true },
            "del" or "s" or "strike" => outer with { IsDeleted = true },
            "code" or "tt" or "kbd" or "samp" => outer with { IsCode = true },
            "a" => outer with { Link = Target(element.GetAttribute("href")) },
            _ => outer,
        };
        WriteChildren(element);
        _style = outer;
        _paragraph.AddWords(close, outer);
    }

    private void WriteBlock(IElement element, bool isApart)
    {
        EndBlock(isApart);
        WriteChildren(element);
        EndBlock(isApart);
    }

    private void WriteContainer(IElement element, string mark, string indent)
    {
        _blocks.Open(_isMarkdown ? mark : "", _isMarkdown ? indent : "");
        WriteChildren(element);
        EndBlock(isApart: false);
        _blocks.Close();
    }

    private void WriteList(IElement list)
    {
        EndBlock(isApart: list.ParentElement?.LocalName != "li");
        var step = list.HasAttribute("reversed") ? -1 : 1;
        var number = NumberOf(list, "start") ?? (step < 0 ? list.ChildElementCount : 1);
        foreach (var node in list.ChildNodes)
        {
            if (node is IElement { LocalName: "li" } item && IsShown(item))
            {
                number = NumberOf(item, "value") ?? number;
                EndBlock(isApart: false);
                WriteItem(item, _isMarkdown && list.LocalName == "ol" && number is >= 0 and <= NumberMax ? number : null);
                number += step;
            }
            else
            {
                WriteNode(node);
            }
        }

        EndBlock(isApart: list.ParentElement is not { LocalName: "li" } outer || outer.LastChild != list);
    }

    private void WriteItem(IElement item, long? number)
    {
        if (number is not { } own)
        {
            WriteContainer(item, "* ", "  ");
            return;
        }

        // A Markdown renderer numbers items consecutively from the first. To keep a jump in the numbers, switch the delimiter, which starts
        // a new list.
        var (start, follows) = (_blocks.Length, _numbered.End == _blocks.Length);
        var delimiter =
            !follows ? '.'
            : own == _numbered.Next ? _numbered.Delimiter
            : _numbered.Delimiter == '.' ? ')'
            : '.';
        if (!follows && own != 1)
        {
            // Start a new block, because in CommonMark only a list that starts with 1 can interrupt a paragraph.
            _blocks.Separate();
        }

        var mark = string.Create(CultureInfo.InvariantCulture, $"{own}{delimiter} ");
        WriteContainer(item, mark, new string(' ', mark.Length));
        _numbered = _blocks.Length > start ? (_blocks.Length, own + 1, delimiter) : _numbered;
    }

    private void WriteTable(IHtmlTableElement table)
    {
        EndBlock(isApart: true);
        foreach (var caption in table.Children.Where(static one => one.LocalName == "caption"))
        {
            WriteBlock(caption, isApart: true);
        }

        foreach (var (index, row) in TableGrid.Of(table.Rows.Where(IsShown)).Index())
        {
            var cells = Array.ConvertAll(row, cell =>
                cell is null || !IsShown(cell) ? "" : CellOf(cell, _isMarkdown ? Flow.LineBreaks : Flow.Spaces)
            );
            _blocks.Write(
                _isMarkdown ? $"|{string.Concat(cells.Select(static cell => cell is "" ? " |" : $" {cell} |"))}" : string.Join('\t', cells)
            );
            if (_isMarkdown && index == 0)
            {
                _blocks.Write(string.Concat(Enumerable.Repeat("| --- ", cells.Length)) + "|");
            }
        }

        _blocks.Separate();
    }

    private void WriteCode(IElement element)
    {
        EndBlock(isApart: true);
        var code = CodeText.Of(element, _tree);
        if (_flow == Flow.Paragraphs)
        {
            var fence = MarkdownSyntax.FenceFor(code, 3);
            WriteApart(code, _isMarkdown ? $"{fence}{CodeText.LanguageOf(element)}\n" : "", _isMarkdown ? "\n" + fence : "");
            return;
        }

        foreach (var line in code.AsSpan().Split('\n'))
        {
            _paragraph.Add(code.AsSpan(line).TrimEnd(), new() { IsCode = true });
            _paragraph.AddLineBreak();
        }
    }

    private void WriteApart(string text, string before, string after)
    {
        if (text.Length > 0)
        {
            _blocks.Write(before + text + after);
            _blocks.Separate();
        }
    }

    /// <summary>
    /// The text of a table cell, or of an element that a selector has matched. If it has no text, the labels of its icons.
    /// </summary>
    private string CellOf(IElement element, Flow flow)
    {
        if (LineOf(element, flow) is { Length: > 0 } line)
        {
            return line;
        }

        _paragraph.AddWords(string.Join(' ', ImageSource.Labels(element, _tree)), default);
        return _isMarkdown ? MarkdownSyntax.Inline(_paragraph.Take(), isCell: true) : TakePlain();
    }

    /// <summary>The content of an element on one output line, as a heading, a table cell or a selector's match needs it.</summary>
    private string LineOf(IElement element, Flow flow)
    {
        _flow = flow;
        WriteChildren(element);
        _flow = Flow.Paragraphs;
        return _isMarkdown
            ? MarkdownSyntax.Inline(_paragraph.Take(), isCell: flow == Flow.LineBreaks).Replace("\n", " <br> ", StringComparison.Ordinal)
            : TakePlain();
    }

    private string TakePlain() => string.Concat(_paragraph.Take().Select(static run => run.Text));

    private void EndBlock(bool isApart)
    {
        switch (_flow)
        {
            case Flow.Spaces:
                _paragraph.AddSpace();
                return;
            case Flow.LineBreaks:
                _paragraph.AddLineBreak();
                return;
        }

        if (!_paragraph.IsEmpty)
        {
            _blocks.Write(_isMarkdown ? MarkdownSyntax.Lines(_paragraph.Take()) : TakePlain());
        }

        if (isApart)
        {
            _blocks.Separate();
        }
    }

    /// <summary>
    /// Resolves a reference to an http, https or mailto URL. Returns null for other schemes, such as javascript:. Such a link is written as
    /// its text alone.
    /// </summary>
    private string? Target(string? reference) =>
        _tree.Resolve(reference) is { } url && url.Split(':', 2)[0] is "http" or "https" or "mailto" ? url : null;
}
