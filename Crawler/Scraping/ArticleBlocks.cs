using AngleSharp.Dom;
using AngleSharp.Html.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Divides the page of an article into blocks of text, and records what the markup suggests about each, such as being a caption or a link.
/// </summary>
internal sealed class ArticleBlocks
{
    /// <summary>The longest text, in characters, that counts as a caption only because it is next to an image.</summary>
    private const int CaptionCharactersMax = 300;

    private readonly PageTree _tree;
    private readonly TextContext[] _contexts;

    /// <summary>
    /// For each text node, the number of characters before it that Readability (Mozilla's algorithm for finding an article) has assigned to
    /// the article.
    /// </summary>
    private readonly int[] _foundBefore;

    /// <summary>For each text node, the total number of characters before it.</summary>
    private readonly int[] _lengthBefore;

    public ArticleBlocks(PageTree tree, HashSet<int> found)
    {
        (_tree, _contexts) = (tree, new TextContext[tree.Count]);
        (_foundBefore, _lengthBefore) = (new int[tree.Texts.Count + 1], new int[tree.Texts.Count + 1]);
        foreach (var (number, (text, _)) in tree.Texts.Index())
        {
            var length = TextBlock.LengthOf(text.Data);
            _foundBefore[number + 1] = _foundBefore[number] + (found.Contains(number) ? length : 0);
            _lengthBefore[number + 1] = _lengthBefore[number] + length;
        }

        ReadContexts();
        foreach (var (number, (text, parent)) in tree.Texts.Index())
        {
            var context = _contexts[parent];
            if (context.IsHidden || string.IsNullOrWhiteSpace(text.Data))
            {
                continue;
            }

            var owner = context.Unit > 0 ? context.Unit : context.Block;
            if (All.Count == 0 || All[^1].Owner != owner)
            {
                All.Add(new(owner, tree[owner].Element, isUnit: context.Unit > 0));
            }

            All[^1].Add(number, text.Data, found.Contains(number), context);
        }
    }

    /// <summary>All blocks, in document order.</summary>
    public List<TextBlock> All { get; } = [];

    public TextContext this[int element] => _contexts[element];

    /// <summary>Whether an element contains at least 40% of the article's text.</summary>
    public bool IsMajor(int element) => 5 * FoundIn(element) >= 2 * FoundIn(0);

    /// <summary>
    /// The text nodes and elements to omit: those outside the kept blocks. An image within the article is kept, even if its caption is
    /// omitted.
    /// </summary>
    public HashSet<INode> Omitted()
    {
        var texts = All.ToLookup(static one => one.IsKept, static one => one.Texts);
        var kept = texts[true].SelectMany(static one => one).ToList();
        var omitted = texts[false].SelectMany(static one => one).Select(INode (i) => _tree.Texts[i].Node).ToHashSet();
        var hasMedia = new bool[_tree.Count];
        for (var i = _tree.Count - 1; i > 0; i--)
        {
            var (place, context) = (_tree[i], _contexts[i]);
            var next = kept.BinarySearch(place.FirstText) is var at && at < 0 ? ~at : at;
            var hasKept = next < kept.Count && kept[next] < place.TextEnd;

            // Also keep an image or a formula at the start or the end of the text, next to its first or last paragraph.
            var isWithin = (next > 0 && next < kept.Count) || IsBeside(i, kept[0]) || IsBeside(i, kept[^1]);
            var isClutter = context is { IsDoubted: true, IsCaption: false } || (context.IsLinked && LengthOf(i) > 0);
            hasMedia[i] |= place.Element.LocalName == "img" || Formulas.IsFormula(place.Element);
            if (context.IsHidden || (!hasKept && (isClutter || !isWithin || (!hasMedia[i] && LengthOf(i) > 0))))
            {
                omitted.Add(place.Element);
            }
            else
            {
                hasMedia[place.Parent] |= hasMedia[i];
            }
        }

        return omitted;
    }

    /// <summary>
    /// Whether an element is near a text node: inside the parent of the text's block element. Both are given by their indexes.
    /// </summary>
    private bool IsBeside(int element, int text) =>
        _tree[_contexts[_tree.Texts[text].Parent].Block].Parent is >= 0 and var parent && element > parent && element < _tree[parent].End;

    private int FoundIn(int element) => _foundBefore[_tree[element].TextEnd] - _foundBefore[_tree[element].FirstText];

    private int LengthOf(int element) => _lengthBefore[_tree[element].TextEnd] - _lengthBefore[_tree[element].FirstText];

    /// <summary>
    /// Computes each element's context: what its own markup and that of its ancestors suggest about its role. A class name is ignored if
    /// the elements that have it contain much of the article: it then describes the layout, as in "with-sidebar", or the site puts it on
    /// every paragraph.
    /// </summary>
    private void ReadContexts()
    {
        var shares = new Dictionary<(string, string?), int>();
        for (var i = 1; i < _tree.Count; i++)
        {
            shares[KindOf(i)] = shares.GetValueOrDefault(KindOf(i)) + FoundIn(i);
        }

        for (var i = 1; i < _tree.Count; i++)
        {
            _tree.CheckTime();
            var (element, outer) = (_tree[i].Element, _contexts[_tree[i].Parent]);
            var isMinor = !IsMajor(i) && (element.ClassName is null || FoundIn(i) == 0 || 2 * shares[KindOf(i)] < FoundIn(0));
            var isJudged = isMinor && !outer.IsHidden && !outer.IsForeign && outer.Unit == 0 && !Formulas.IsFormula(element);
            var names = isJudged ? ArticleMarkup.NamesOf(element) : "";
            var isCaption = isJudged && (ArticleMarkup.IsCaption(element, names) || IsCaptioned(i, names));
            var isForeign = outer.IsForeign || isCaption || (isJudged && ArticleMarkup.IsForeign(element, names));
            var isNote = isJudged && PageText.IsBlock(element) && Boilerplate.IsFootnote(element);
            _contexts[i] = new()
            {
                Block = PageText.IsBlock(element) || isCaption ? i : outer.Block,
                Unit = outer.Unit == 0 && IsUnit(i, isMinor) ? i : outer.Unit,
                IsHidden = outer.IsHidden || Boilerplate.IsNeverText(element) || (isMinor && IsUnseen(element)),
                IsLinked = outer.IsLinked || IsLink(element, _tree[outer.Block].Element),
                IsDoubted = isForeign || (!isNote && (outer.IsDoubted || (isJudged && ArticleMarkup.IsDoubted(element, names)))),
                IsForeign = isForeign,
                IsCaption = outer.IsCaption || (isCaption && !outer.IsDoubted),
                IsAside = outer.IsAside || element.LocalName is "em" or "i" or "small" or "sub",
                IsNote = outer.IsNote || isNote,
            };
        }

        (string, string?) KindOf(int index) => (_tree[index].Element.LocalName, _tree[index].Element.ClassName);
    }

    /// <summary>
    /// Whether an element counts as a link. A link to a fragment of the same page counts only in a list item, where it suggests a table of
    /// contents.
    /// </summary>
    private static bool IsLink(IElement element, IElement block) =>
        element.LocalName == "a" && element.GetAttribute("href") is { } target && (target is not ['#', _, ..] || block.LocalName == "li");

    private static bool IsUnseen(IElement element) =>
        Boilerplate.IsInvisible(element)
        || (element.GetAttribute("hidden") is not (null or "until-found") && element.GetAttribute("role") != "tabpanel")
        || (element.LocalName is "button" or "a" && Boilerplate.IsLandmark(element));

    private bool IsUnit(int index, bool isMinor) =>
        _tree[index].Element.LocalName == "pre"
        || (_tree[index].Element is IHtmlTableElement table && TableGrid.IsData(table) && (isMinor || table.Rows.Length > 3));

    /// <summary>
    /// Whether an element is a media container with an image or a video, and with a text that is short enough to be its caption.
    /// </summary>
    private bool IsCaptioned(int index, string names)
    {
        if (LengthOf(index) is 0 or > CaptionCharactersMax || !ArticleMarkup.IsMedia(_tree[index].Element, names))
        {
            return false;
        }

        var inner = Enumerable.Range(index, _tree[index].End - index).Select(i => _tree[i].Element.LocalName).ToList();
        return inner.Exists(static name => name is "img" or "picture" or "video" or "iframe")
            && !inner.Exists(static name => name is "h1" or "table" or "pre" or "blockquote");
    }
}
