using System.Text;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Reads preformatted text. Highlighters end its lines with line feeds, with br, or with a block for each.</summary>
internal static class CodeText
{
    public static string Of(IElement element, PageTree tree)
    {
        var code = new StringBuilder();
        Append(code, element, tree);
        return code.Replace("\r\n", "\n").Replace('\r', '\n').Replace('\u00A0', ' ').ToString().TrimStart('\n').TrimEnd();
    }

    /// <summary>The language by the convention of WHATWG HTML; empty if none is named.</summary>
    public static string LanguageOf(IElement element) =>
        $"{element.ClassName} {element.FirstElementChild?.ClassName}"
            .Split(' ')
            .Select(static name => name.Split('-', 2) is ["language" or "lang", var language] ? language : "")
            .FirstOrDefault(
                static name => name.Length > 0 && name.All(static one => char.IsAsciiLetterOrDigit(one) || one is '+' or '#' or '-'),
                ""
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
