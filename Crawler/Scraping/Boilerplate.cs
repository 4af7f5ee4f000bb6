using System.Text.RegularExpressions;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Classifies an element by its markup as content or as boilerplate, such as navigation or advertising.</summary>
internal static partial class Boilerplate
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    [GeneratedRegex(
        "share|sharing|social|related|recommend|promo|sponsor|advert|newsletter|subscri|signup|comment|disqus|sidebar|breadcrumb|footer|menu|navbar|navbox|navigation|pagination|popup|modal|consent|banner|byline|toolbar|outbrain|taboola|trending|popular|(?<!elementor-)widget|editsection|sr-only|screen-reader|visually|"
            + "(^|[^a-z])(ads?|nav|tags|meta|author|skip|hidden|tools|more|rail)($|[^a-z])",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex Clutter { get; }

    [GeneratedRegex(
        "(foot|end|side|margin)-?note|admonition|callout|(^|[ -])(note|topic|citation|tip|warning|caution)($| )",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex Note { get; }

    [GeneratedRegex("(foot|end|side|margin)-?note|admonition", Options, Timeout.Infinite)]
    private static partial Regex Footnote { get; }

    [GeneratedRegex(@"display\s{0,8}:\s{0,8}none|visibility\s{0,8}:\s{0,8}hidden", Options, Timeout.Infinite)]
    private static partial Regex Invisible { get; }

    [GeneratedRegex("comment|disqus|sidebar|footer|navbox|(?<!elementor-)widget|related", Options, Timeout.Infinite)]
    private static partial Regex Beside { get; }

    /// <summary>
    /// Whether an element's class or id marks it as side content, so that even its code and tables are not part of the page's own text.
    /// </summary>
    public static bool IsBeside(IElement element) => Beside.IsMatch($"{element.ClassName} {element.Id}");

    public static bool IsNeverText(IElement element) =>
        element.LocalName
            is "head"
                or "title"
                or "script"
                or "style"
                or "template"
                or "noscript"
                or "svg"
                or "iframe"
                or "select"
                or "datalist"
                or "noembed"
                or "video"
                or "audio";

    /// <summary>Whether an element's tag or role declares it as something around the content, such as navigation or a footer.</summary>
    public static bool IsLandmark(IElement element) =>
        element.GetAttribute("role") is "navigation" or "banner" or "contentinfo" or "complementary" or "search" or "dialog"
        || (element.GetAttribute("hidden") is not (null or "until-found") && element.GetAttribute("role") != "tabpanel")
        || element.LocalName switch
        {
            "nav" or "dialog" or "aside" => true,
            // DocBook lays out its navigation as tables with headers, which would count as data.
            "div" => element.ClassName is "navheader" or "navfooter",
            "footer" => element.ParentElement?.LocalName is not ("blockquote" or "figure"),
            "header" => !element.Ancestors<IElement>().Any(static one => one.LocalName is "article" or "section" || IsMain(one)),
            // A button inside a heading is content: accordions and sortable tables put their heading texts into buttons.
            "button" => element.ParentElement?.LocalName is not (['h', _] or "th" or "dt"),
            "a" => element.ChildNodes is [IText { Data: "\u00B6" }],
            _ => false,
        };

    public static bool IsMain(IElement element) =>
        (element.LocalName == "main" || element.GetAttribute("role") == "main") && !element.HasAttribute("hidden");

    public static bool IsPrice(IElement element) => element.ClassList.Contains("price") || element.GetAttribute("itemprop") == "price";

    public static bool IsNote(IElement element) =>
        Note.IsMatch($"{element.GetAttribute("role")} {element.GetAttribute("epub:type")} {element.ClassName} {element.Id}");

    public static bool IsFootnote(IElement element) =>
        Footnote.IsMatch($"{element.GetAttribute("role")} {element.GetAttribute("epub:type")} {element.ClassName} {element.Id}");

    /// <summary>
    /// Whether an element's class or id suggests clutter. The id of a section is ignored, because it is derived from its heading.
    /// </summary>
    public static bool IsSuspect(IElement element) =>
        element.LocalName is "div" or "section" or "ul" or "ol" or "form" or "header" or "p" or "figure"
        && (
            Clutter.IsMatch(element.ClassName ?? "")
            || (element.LocalName is "div" or "ul" && element.ClassName != "section" && Clutter.IsMatch(element.Id ?? ""))
        );

    public static bool IsHidden(IElement element) => element.HasAttribute("hidden") || IsInvisible(element);

    public static bool IsInvisible(IElement element) =>
        element.LocalName != "body" && Invisible.IsMatch(element.GetAttribute("style") ?? "");
}
