using System.Globalization;
using System.Net;
using System.Text;
using SmartReader;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Asks SmartReader, a port of Mozilla's Readability, which texts of a page belong to its article. SmartReader rebuilds the document that
/// it reads, so its result does not contain the original nodes. It therefore gets a copy without URLs, in which the text nodes are tagged
/// with their indexes in the original.
/// </summary>
internal sealed class ArticleFinder
{
    /// <summary>The fewest paragraphs of an article element that counts as a whole article, and not as a teaser.</summary>
    private const int ParagraphsMin = 5;

    private readonly StringBuilder _copy = new("<!doctype html>");
    private readonly PageTree _tree;
    private long _cost;

    /// <summary>The index of the first element after the first whole article; null until one is found.</summary>
    private int? _firstEnd;

    private ArticleFinder(PageTree tree) => _tree = tree;

    /// <summary>
    /// The indexes of the text nodes that belong to the article; empty if the page has no article, or is too large for the library.
    /// </summary>
    public static HashSet<int> Find(PageTree tree)
    {
        var (finder, kept) = (new ArticleFinder(tree), new HashSet<int>());
        finder.Copy(0, depth: 1);
        if (finder._cost > ScrapeLimits.ArticleCostMax)
        {
            return kept;
        }

        using var reader = new Reader("http://page.invalid/", finder._copy.ToString()) { DisableJSONLD = true, KeepClasses = true };
        var isVisible = reader.IsNodeVisible;
        reader.IsNodeVisible = element =>
        {
            tree.CheckTime();
            return isVisible(element);
        };
        reader.AddCustomOperationEnd(article =>
        {
            kept.UnionWith(
                article
                    .QuerySelectorAll("data[value]")
                    .Select(static mark => int.Parse(mark.GetAttribute("value")!, CultureInfo.InvariantCulture))
            );

            // Empty the article, so that SmartReader spends no time on formatting it.
            article.TextContent = "";
        });
        _ = reader.GetArticle();

        // SmartReader swallows every exception, including a timeout. So check the time again.
        tree.CheckTime();
        return kept;
    }

    private void Copy(int index, int depth)
    {
        var (element, next) = (_tree[index].Element, _tree[index].FirstText);
        if (Boilerplate.IsNeverText(element) || ArticleMarkup.IsRival(element) || IsNextArticle(index))
        {
            return;
        }

        _copy.Append('<').Append(element.LocalName);
        foreach (var one in element.Attributes)
        {
            var value = one.Name switch
            {
                "class" or "id" or "role" or "style" or "hidden" or "aria-hidden" or "aria-modal" or "rel" or "itemprop" or "lang" =>
                    TextCut.At(one.Value, Limits.TextCharactersMax),
                "href" when one.Value is ['#', _, ..] => "#a",
                _ => null,
            };
            _copy.Append(value is null ? "" : $" {one.Name}=\"{WebUtility.HtmlEncode(value)}\"");
        }

        _copy.Append('>');
        var children = element.ChildNodes.Length;
        _cost += depth + ((long)children * children / ScrapeLimits.ArticleSiblingPairsPerCost);

        // Skip the children of code: the elements of syntax highlighting do not help to find the article.
        foreach (var child in element.LocalName is "pre" or "code" ? [] : _tree.ChildrenOf(index))
        {
            CopyTexts(next, _tree[child].FirstText, depth);
            Copy(child, depth + 1);
            next = _tree[child].TextEnd;
        }

        CopyTexts(next, _tree[index].TextEnd, depth);
        _copy.Append(element.LocalName == "br" ? "" : $"</{element.LocalName}>");
    }

    /// <summary>
    /// Whether an element is a further article on a page with infinite scrolling. Each such article has its own main heading.
    /// </summary>
    private bool IsNextArticle(int index)
    {
        if (_tree[index].Element is not { LocalName: "article" } article || article.QuerySelector("h1") is null)
        {
            return false;
        }

        if (_firstEnd is null && article.QuerySelectorAll("p").Skip(ParagraphsMin - 1).Any())
        {
            _firstEnd = _tree[index].End;
        }

        return index >= _firstEnd;
    }

    private void CopyTexts(int first, int end, int depth)
    {
        var text = string.Concat(Enumerable.Range(first, end - first).Select(i => _tree.Texts[i].Node.Data));
        if (string.IsNullOrWhiteSpace(text))
        {
            _copy.Append(text is "" ? "" : " ");
            return;
        }

        _cost += depth * (1L + (text.Length / ScrapeLimits.ArticleCharactersPerCost));
        _copy.Append(CultureInfo.InvariantCulture, $"<data value={first}>{WebUtility.HtmlEncode(text)}</data>");
    }
}
