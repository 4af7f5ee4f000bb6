using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Wetware.Crawler.Scraping;

/// <summary>Writes inline content in GitHub Flavored Markdown, so that a renderer shows the same characters.</summary>
internal static partial class MarkdownSyntax
{
    /// <summary>
    /// Next to one of these characters, an emphasis delimiter takes effect whatever is on its other side (CommonMark, section 6.2).
    /// </summary>
    private const string Boundaries = " \n.,;:!?()\"'/-";

    /// <summary>The styles in the order in which they nest, from the outermost to the innermost.</summary>
    private enum Layer
    {
        Link,
        Deleted,
        Strong,
        Emphasized,
        Text,
    }

    [GeneratedRegex(
        @"[\\`*\[\]<~|]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|&(?=#?\w{1,32};)|(?<!\S)#(?!\w)",
        RegexOptions.None,
        Timeout.Infinite
    )]
    private static partial Regex Special { get; }

    /// <summary>
    /// Matches the part of a bare URL that must be escaped. A renderer would otherwise link the URL up to the next space, including any
    /// escapes and markup in it.
    /// </summary>
    [GeneratedRegex(@"(:(?=//)|(?<=www)\.)(?![^ \\]{0,256} )", RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase, Timeout.Infinite)]
    private static partial Regex Autolink { get; }

    [GeneratedRegex(@"^[-+=>:]|(?<=^[0-9]{1,9})[.)](?!\S)", RegexOptions.Multiline, Timeout.Infinite)]
    private static partial Regex BlockStart { get; }

    [GeneratedRegex(@"[`*<\[|$~&]|\\\W|://|www\.|\W_.*_", RegexOptions.NonBacktracking)]
    private static partial Regex TexMarkup { get; }

    public static string Lines(List<TextRun> runs) =>
        BlockStart.Replace(Inline(runs, isCell: false), @"\$0").Replace("\n", "  \n", StringComparison.Ordinal);

    public static string Inline(List<TextRun> runs, bool isCell) => Render(CollectionsMarshal.AsSpan(runs), Layer.Link, isCell, ' ', ' ');

    /// <summary>A code fence of at least <c>least</c> backticks that is longer than any run of backticks in the code.</summary>
    public static string FenceFor(string code, int least)
    {
        var run = 0;
        foreach (var one in code)
        {
            run = one == '`' ? run + 1 : 0;
            least = Math.Max(least, run + 1);
        }

        return new string('`', least);
    }

    private static string? MarkOf(TextRun run, Layer layer) =>
        layer switch
        {
            Layer.Link => run.Style.Link,
            Layer.Deleted => run.Style.IsDeleted ? "~~" : null,
            Layer.Strong => run.Style.IsStrong ? "**" : null,
            Layer.Emphasized => run.Style.IsEmphasized ? "*" : null,
            _ => null,
        };

    /// <summary>
    /// Renders runs of text that have the same styles in all layers before <c>layer</c>. <c>before</c> and <c>after</c> are the adjacent
    /// characters, which decide whether Markdown delimiters would work.
    /// </summary>
    private static string Render(ReadOnlySpan<TextRun> runs, Layer layer, bool isCell, char before, char after)
    {
        var text = new StringBuilder();
        while (!runs.IsEmpty)
        {
            var (mark, count) = (MarkOf(runs[0], layer), 1);
            while (layer != Layer.Text && count < runs.Length && MarkOf(runs[count], layer) == mark)
            {
                count++;
            }

            var last = text.Length > 0 ? text[^1] : before;
            var next =
                count == runs.Length ? after
                : runs[count] is { Image: null, IsTex: false } plain
                && plain.Style == runs[0].Style.CommonWith(plain.Style)
                && !plain.Style.IsCode
                    ? plain.Text[0]
                : '*';
            var part =
                layer == Layer.Text
                    ? Spell(
                        runs[0],
                        isCell,
                        isLast: next is ' ' or '\n' && runs[0].Style is { IsDeleted: false, IsStrong: false, IsEmphasized: false }
                    )
                : mark is null ? Render(runs[..count], layer + 1, isCell, last, next)
                : Wrap(Render(runs[..count], layer + 1, isCell, ' ', ' '), layer, mark, last, next);
            if (text.Length > 0 && last == '!' && part[0] == '[')
            {
                text.Insert(text.Length - 1, '\\');
            }

            text.Append(part);
            runs = runs[count..];
        }

        return text.ToString();
    }

    /// <summary>Wraps text in a style. Inside a word, a renderer could show the delimiters as text, so HTML tags are used there.</summary>
    private static string Wrap(string inner, Layer layer, string mark, char before, char after)
    {
        var isClear =
            Boundaries.Contains(before, StringComparison.Ordinal)
            && Boundaries.Contains(after, StringComparison.Ordinal)
            && inner.AsSpan().Trim().Length == inner.Length;
        return layer switch
        {
            Layer.Link => $"[{inner}]({Destination(mark)})",
            _ when isClear => mark + inner + mark,
            Layer.Deleted => $"<del>{inner}</del>",
            Layer.Strong => $"<b>{inner}</b>",
            _ => $"<i>{inner}</i>",
        };
    }

    private static string Spell(TextRun run, bool isCell, bool isLast)
    {
        if (run.IsTex)
        {
            // A renderer without math support would read some TeX as Markdown. Such TeX is written as $`...`$, which GitHub also renders as
            // a formula.
            var isPlain = !TexMarkup.IsMatch(run.Text);
            return $"${(isPlain ? run.Text : Spell(new(run.Text, new() { IsCode = true }), isCell, isLast))}$";
        }

        if (run.Style.IsCode)
        {
            var fence = FenceFor(run.Text, 1);
            var pad = fence.Length > 1 ? " " : "";
            return fence + pad + (isCell ? run.Text.Replace("|", @"\|", StringComparison.Ordinal) : run.Text) + pad + fence;
        }

        var text = Autolink.Replace(Special.Replace(run.Text, @"\$0") + (isLast ? ' ' : '*'), @"\$0")[..^1];
        return run.Image is { } url ? $"![{text}]({Destination(url)})" : text;
    }

    private static string Destination(string url) =>
        string.Concat(
            url.Select(static one => one is '(' or ')' or ' ' or '|' or '\\' or '<' or '>' or '`' ? Uri.HexEscape(one) : one.ToString())
        );
}
