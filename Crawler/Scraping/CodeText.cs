using System.Text;
using System.Text.RegularExpressions;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Reads preformatted text. Syntax highlighters separate lines by line feeds, by br elements, or by putting each line in its own block
/// element.
/// </summary>
internal static partial class CodeText
{
    [GeneratedRegex(
        @"line-?_?(nos?|num|nr)|gutter|blob-num|ln-num|(^| )(ln|lnt|lnr|lno|gl|select-none)($| )|user-select: ?none",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex Gutter { get; }

    /// <summary>Whether an element beside or within code has only the numbers of its lines.</summary>
    public static bool IsLineNumber(IElement element) =>
        element.Attributes.Length > 0
        && element.LocalName is "span" or "div" or "td" or "a" or "pre"
        && (
            Gutter.IsMatch(element.ClassName ?? "")
            || Gutter.IsMatch(element.GetAttribute("style") ?? "")
            || element.GetAttribute("aria-hidden") == "true"
        )
        && element.TextContent.All(static one => char.IsAsciiDigit(one) || char.IsWhiteSpace(one) || one is ':' or '|')
        && (element.LocalName == "td" || element.TextContent.Any(char.IsAsciiDigit))
        && (element.Ancestors<IElement>().Any(static one => one.LocalName is "pre" or "code") || IsCode(element.NextElementSibling));

    /// <summary>Whether a table is a code listing, which uses its first cell for line numbers.</summary>
    public static bool IsListing(IElement table) => table.QuerySelector("td") is { } first && IsLineNumber(first);

    public static string Of(IElement element, PageTree tree)
    {
        var code = new StringBuilder();
        Append(code, element, tree);
        return code.Replace("\r\n", "\n").Replace('\r', '\n').Replace('\u00A0', ' ').ToString().TrimStart('\n').TrimEnd();
    }

    /// <summary>
    /// The programming language from a class such as "language-python" (the convention of WHATWG HTML); empty if none is named.
    /// </summary>
    public static string LanguageOf(IElement element) =>
        $"{element.ClassName} {element.FirstElementChild?.ClassName}"
            .Split(' ')
            .Select(static name => name.Split('-', 2) is ["language" or "lang", var language] ? language : "")
            .FirstOrDefault(
                static name => name.Length > 0 && name.All(static one => char.IsAsciiLetterOrDigit(one) || one is '+' or '#' or '-'),
                ""
            );

    private static bool IsCode(IElement? element) =>
        element is not null
        && (
            element.LocalName is "pre" or "code"
            || element.ClassName?.Split(' ').Any(static name => name is "code" or "blob-code" or "crayon-code" or "line-content") == true
            || element.QuerySelector("pre") is not null
        );

    private static void Append(StringBuilder code, IElement parent, PageTree tree)
    {
        foreach (var node in parent.ChildNodes)
        {
            tree.CheckTime();
            switch (node)
            {
                case IText text:
                    code.Append(text.Data);
                    break;
                case IElement { LocalName: "br" }:
                    code.Append('\n');
                    break;
                case IElement { LocalName: "script" or "style" or "button" or "svg" }:
                    break;
                case IElement number when IsLineNumber(number):
                    break;
                case IElement block when PageText.IsBlock(block):
                    var separator = block.LocalName is "td" or "th" ? '\t' : '\n';
                    code.Append(separator, Last() == '\n' ? 0 : 1);
                    Append(code, block, tree);
                    code.Append('\n', Last() == '\n' || separator == '\t' ? 0 : 1);
                    break;
                case IElement inline:
                    var (open, close) = ScriptMarks.Of(inline, Last());
                    Append(code.Append(open), inline, tree);
                    code.Append(close);
                    break;
            }
        }

        char Last() => code.Length > 0 ? code[^1] : '\n';
    }
}
