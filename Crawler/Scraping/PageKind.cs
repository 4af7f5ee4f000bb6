using System.Text.RegularExpressions;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Distinguishes articles from manuals, lists, threads and products, by the page's metadata, or else by its content.</summary>
internal static partial class PageKind
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const string Type = @"(""@type""\s{0,8}:[\s\[]{0,32}""|schema\.org/)";

    /// <summary>
    /// The fewest signs that make a page a manual. Signs are pieces of code, defined terms, and headings that link to themselves.
    /// </summary>
    private const int ManualSignsMin = 3;

    /// <summary>
    /// A page counts as a list if more than this share of its content is links, or if more than this share of the text that was detected as
    /// its article is teasers for other pages.
    /// </summary>
    private const double ListShareMin = 0.6;

    [Flags]
    private enum Claims
    {
        None = 0,

        /// <summary>OpenGraph declares the page an article. This is weak evidence, because many sites do so for all their pages.</summary>
        Article = 1,

        /// <summary>The page has a publication date. Some sites give one to all their pages.</summary>
        Dated = 2,

        /// <summary>It is a news item or a post of a blog.</summary>
        Story = 4,

        Manual = 8,

        /// <summary>It is a thread, a product or a list.</summary>
        Collection = 16,
    }

    [GeneratedRegex(
        "sphinx|docutils|docs|docusaurus|docfx|doxygen|rustdoc|javadoc|docbook|asciidoc|antora|gitbook|mdbook|v(ue|ite)press|mediawiki|texi|starlight|mintlify|discourse|phpbb|vbulletin",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex Generator { get; }

    [GeneratedRegex(Type + @"(\w{0,20}NewsArticle|\w{0,4}BlogPosting)", Options, Timeout.Infinite)]
    private static partial Regex StoryType { get; }

    [GeneratedRegex(Type + "(TechArticle|APIReference)", Options, Timeout.Infinite)]
    private static partial Regex ManualType { get; }

    [GeneratedRegex(Type + @"(DiscussionForumPosting|QAPage|CollectionPage|Product(Group)?)\b", Options, Timeout.Infinite)]
    private static partial Regex CollectionType { get; }

    [GeneratedRegex("(?<![a-z])(docs|documentation|manual|reference|forums?|threads?|wiki)(?![a-z])", Options, Timeout.Infinite)]
    private static partial Regex ManualName { get; }

    [GeneratedRegex(
        @"//(docs?|developers?|help|support|learn|wiki|man)\.|/(docs?|documentation|manual|reference|wiki|help|man|api)/",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex ManualUrl { get; }

    /// <param name="tree">The page.</param>
    /// <param name="wide">Everything that may be the page's content.</param>
    /// <param name="isStrict">Whether an unclear page counts as an article.</param>
    /// <param name="isDeclared">Receives whether the page's metadata declares it an article.</param>
    public static bool IsArticle(PageTree tree, WideContent wide, bool isStrict, out bool isDeclared)
    {
        isDeclared = false;
        if (!wide.HasArticle || wide.IsProduct)
        {
            return false;
        }

        var claims = ManualUrl.IsMatch(tree.Url.Text) ? Claims.Manual : Claims.None;
        for (var i = 0; i < tree.Count; i++)
        {
            claims |= ClaimsOf(tree[i].Element);
        }

        // Many sites declare their list pages as articles too, so check the share of links. A news story is exempt, because it can have
        // more links around it than text.
        var isLinks = wide.LinkShare > ListShareMin && !claims.HasFlag(Claims.Story);
        if (!isStrict && (isLinks || wide.MeasureTeaserShare() > ListShareMin))
        {
            return false;
        }

        isDeclared = (claims & (Claims.Story | Claims.Dated | Claims.Article)) != 0;
        claims |= wide.Elements.Any(Boilerplate.IsPrice) ? Claims.Collection : Claims.None;
        var signs = wide.Elements.Sum(SignsOf);
        if (claims.HasFlag(Claims.Story))
        {
            return !claims.HasFlag(Claims.Manual) || signs == 0;
        }

        if (
            claims.HasFlag(Claims.Manual)
            || (!claims.HasFlag(Claims.Dated) && (claims.HasFlag(Claims.Collection) || signs >= ManualSignsMin))
        )
        {
            return false;
        }

        // Readability, Mozilla's extraction algorithm, finds an article in any page. In a list page, that article is a small part of the
        // content, or much of the content is links.
        return isStrict
            || (
                claims.HasFlag(Claims.Dated) ? wide.ArticleShare >= 0.15
                : claims.HasFlag(Claims.Article) ? wide.ArticleShare >= 0.3
                : wide is { ArticleShare: >= 0.5, LinkShare: < 0.25 }
            );
    }

    private static Claims ClaimsOf(IElement element) =>
        element.LocalName switch
        {
            "script" => element.GetAttribute("type") == "application/ld+json" ? ClaimsOfTypes(element.TextContent) : Claims.None,
            "link" when element.GetAttribute("rel") == "canonical" && ManualUrl.IsMatch(element.GetAttribute("href") ?? "") =>
                Claims.Manual,
            "meta" => (element.GetAttribute("property") ?? element.GetAttribute("name"), element.GetAttribute("content") ?? "") switch
            {
                ("article:published_time", _) => Claims.Dated,
                ("og:type", "article") => Claims.Article,
                ("generator", var name) when Generator.IsMatch(name) => Claims.Manual,
                _ => Claims.None,
            },
            "html" or "body" or "main" when ManualName.IsMatch($"{element.ClassName} {element.Id}") => Claims.Manual,
            "div" when element.ClassName == "navheader" => Claims.Manual,
            _ => ClaimsOfTypes(element.GetAttribute("itemtype") ?? "")
                | (element.ClassList.Contains("hentry") ? Claims.Dated : Claims.None),
        };

    private static Claims ClaimsOfTypes(string text) =>
        text.Length == 0
            ? Claims.None
            : (StoryType.IsMatch(text) ? Claims.Story : 0)
                | (ManualType.IsMatch(text) ? Claims.Manual : 0)
                | (CollectionType.IsMatch(text) ? Claims.Collection : 0);

    private static int SignsOf(IElement element) =>
        element.LocalName switch
        {
            "pre" => ManualSignsMin,
            "code" or "tt" or "kbd" or "var" or "samp" or "dfn" => 1,
            "a" when element.ParentElement?.LocalName is ['h', >= '2' and <= '4'] && element.GetAttribute("href") is ['#', _, ..] => 1,
            _ => 0,
        };
}
