using AngleSharp.Dom;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Chooses the main content of a page. For an article, that is its running text, because most of what surrounds it is clutter. In a manual
/// or a list, links, captions and short lines are content too, so everything that may be content is kept.
/// </summary>
internal sealed class MainContent
{
    private readonly HashSet<INode> _omitted;

    public MainContent(PageTree tree, ContentFavor favor)
    {
        var (found, isStrict) = (ArticleFinder.Find(tree), favor == ContentFavor.Precision);
        var wide = new WideContent(tree, found);
        (Roots, _omitted) = (wide.Roots, wide.Omitted);
        if (favor == ContentFavor.Recall || !PageKind.IsArticle(tree, wide, isStrict, out var isDeclared))
        {
            return;
        }

        var blocks = new ArticleBlocks(tree, found);
        if (ArticleBody.Choose(tree, blocks, isStrict, isDeclared))
        {
            (Roots, _omitted) = ([tree[0].Element], blocks.Omitted());
        }
    }

    /// <summary>The elements with the content, in the order of the page.</summary>
    public IReadOnlyList<IElement> Roots { get; }

    public bool Omits(INode node) => _omitted.Contains(node);
}
