using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Chooses all that may be the content of a page. Readability, Mozilla's extraction algorithm, finds articles well, but on other kinds of
/// pages it drops code, tables, lists of links and whole sections. So it is used only to locate the content. Within that area, an element
/// is left out only if its markup also suggests clutter.
/// </summary>
internal sealed class WideContent
{
    /// <summary>
    /// The fewest characters of prose that count as an article. For a page with fewer, everything that its markup marks as content is kept.
    /// </summary>
    private const int ArticleCharactersMin = 400;

    /// <summary>
    /// If the paragraphs and lists next to an article have at least this many characters, they count as a continuation of its text. Also,
    /// the whole main or article element is kept if narrowing it would drop fewer characters than this.
    /// </summary>
    private const int FlowCharactersMin = 200;

    /// <summary>The range of lengths of a teaser for another page, in characters: longer than a label and shorter than a section.</summary>
    private const int TeaserCharactersMin = 25;
    private const int TeaserCharactersMax = 1200;

    /// <summary>The fewest similar sibling teasers that count as a list.</summary>
    private const int TeasersMin = 3;

    private readonly PageTree _tree;
    private readonly Weight[] _weights;
    private readonly int _root;
    private readonly int _frame;

    public WideContent(PageTree tree, HashSet<int> article)
    {
        _tree = tree;
        _weights = new Weight[tree.Count];
        Weigh(article);
        var frame = FindFrame();
        var isInFrame = 2 * _weights[frame].Article > _weights[0].Article;
        var isArticle =
            _weights[0].Article >= ArticleCharactersMin
            && (isInFrame || _weights[0].Article > _weights[frame].Shown + (2 * ArticleCharactersMin));
        frame = isArticle && !isInFrame ? 0 : frame;
        var root = isArticle && !IsProduct ? Widen(Narrow(frame), frame) : frame;
        root = frame > 0 && _weights[frame].Shown - _weights[root].Shown < FlowCharactersMin ? frame : root;
        var title = Shown(root).Any(IsTitle) ? [] : Shown(frame).Where(i => IsTitle(i) && tree[i].End <= root).TakeLast(1);
        Roots =
        [
            .. title
                .SelectMany(i => SectionsAfter(i, root).Prepend(i))
                .Append(root)
                .Concat(NotesAfter(root, frame))
                .Select(i => tree[i].Element),
        ];
        (_root, _frame, HasArticle) = (root, frame, _weights[0].Article >= ArticleCharactersMin / 2);

        bool IsTitle(int index) => tree[index].Element.LocalName == "h1";
    }

    /// <summary>The elements with the content, in the order of the page.</summary>
    public IReadOnlyList<IElement> Roots { get; }

    public HashSet<INode> Omitted { get; } = [];

    /// <summary>Whether Readability has found enough text for an article.</summary>
    public bool HasArticle { get; }

    /// <summary>The fraction of the content's text, from 0 to 1, that belongs to the article which Readability has found.</summary>
    public double ArticleShare => _weights[_root].Article / (_weights[_root].Shown + 1.0);

    /// <summary>The fraction of the content's text, from 0 to 1, that is in links.</summary>
    public double LinkShare => _weights[_root].Linked / (_weights[_root].Shown + 1.0);

    /// <summary>The elements of the content.</summary>
    public IEnumerable<IElement> Elements => Shown(_root).Select(i => _tree[i].Element);

    /// <summary>The fraction of Readability's article that is in lists of teasers, such as cards, results or posts.</summary>
    public double MeasureTeaserShare()
    {
        var (teasers, characters, end) = (new HashSet<int>(), 0, 0);
        foreach (var i in Shown(_frame).Where(i => i >= end))
        {
            if (teasers.Contains(i))
            {
                characters += _weights[i].Article;
                end = _tree[i].End;
                continue;
            }

            teasers.UnionWith(
                from child in _tree.ChildrenOf(i)
                where IsTeaser(child)
                group child by (_tree[child].Element.LocalName, _tree[child].Element.ClassName?.Split(' ')[0]) into alike
                where alike.Count() >= TeasersMin
                from child in alike
                select child
            );
        }

        return characters / (_weights[0].Article + 1.0);
    }

    /// <summary>Whether an element is a short text with a link, and with a heading, an image or a date.</summary>
    private bool IsTeaser(int index)
    {
        _tree.CheckTime();
        return _weights[index] is { Linked: > 0, Shown: >= TeaserCharactersMin and < TeaserCharactersMax }
            && _tree[index].Element.LocalName is not ("p" or "tr" or "ul" or "ol" or "h2" or "h3")
            && Shown(index).Any(i => _tree[i].Element.LocalName is ['h', >= '2' and <= '6'] or "img" or "time");
    }

    private bool Omits(IElement element) => Omitted.Contains(element);

    /// <summary>Sums the text lengths from the leaves up, and decides in the same pass which elements to omit.</summary>
    private void Weigh(HashSet<int> article)
    {
        foreach (var (number, (text, parent)) in _tree.Texts.Index())
        {
            var length = text.Data.AsSpan().Trim().Length;
            _weights[parent].Shown += length;
            _weights[parent].Article += article.Contains(number) ? length : 0;
        }

        var whole = _weights.Sum(static one => one.Article);
        for (var i = _tree.Count - 1; i > 0; i--)
        {
            _tree.CheckTime();
            var element = _tree[i].Element;
            ref var own = ref _weights[i];
            own.Linked = element.LocalName == "a" ? own.Shown : own.Linked;
            own.HasData |= element.LocalName is "pre" or "th" || Boilerplate.IsPrice(element);
            own.HasMain |= Boilerplate.IsMain(element);
            own.HasNote |= PageText.IsBlock(element) && Boilerplate.IsNote(element);
            var isKept = own.HasMain || (whole >= ArticleCharactersMin && 2 * own.Article > whole);
            if (Boilerplate.IsNeverText(element) || (!isKept && IsClutter(element, own, hasArticle: whole >= ArticleCharactersMin)))
            {
                Omitted.Add(element);
                continue;
            }

            ref var outer = ref _weights[_tree[i].Parent];
            outer.Shown += own.Shown;
            outer.Linked += own.Linked;
            outer.Article += own.Article;
            outer.HasData |= own.HasData;
            outer.HasMain |= own.HasMain;
            outer.HasNote |= own.HasNote;
        }
    }

    private static bool IsClutter(IElement element, in Weight own, bool hasArticle)
    {
        var isNeeded = own.HasNote || (own.HasData && !Boilerplate.IsBeside(element));
        if (Boilerplate.IsLandmark(element))
        {
            // In a manual, an aside among the paragraphs of a section is a part of its text.
            var isInText =
                element is { LocalName: "aside", ParentElement: { LocalName: "section", Id.Length: > 0 } } && 2 * own.Linked < own.Shown;
            return !(isInText || (element.LocalName is "aside" or "footer" && isNeeded));
        }

        // Without an article, a class name alone is not enough: "menu" can be a restaurant's menu, and the comments can be the main
        // content.
        var isDoubted = hasArticle
            ? own.Article == 0 && Boilerplate.IsSuspect(element)
            : 2 * own.Linked > own.Shown && own.Shown < ArticleCharactersMin && Boilerplate.IsSuspect(element);
        return !isNeeded && (isDoubted || Boilerplate.IsInvisible(element));
    }

    /// <summary>The indexes of an element and of its descendants, without those that are omitted.</summary>
    private IEnumerable<int> Shown(int root)
    {
        for (var i = root; i < _tree[root].End; )
        {
            if (Omits(_tree[i].Element))
            {
                i = _tree[i].End;
            }
            else
            {
                yield return i++;
            }
        }
    }

    /// <summary>
    /// The index of the element in which to look for the content: the main element, or else the only article element, or else the root of
    /// the page.
    /// </summary>
    private int FindFrame()
    {
        var filled = Shown(0).Where(i => _weights[i].Shown > 0).ToList();
        return filled.Find(i => Boilerplate.IsMain(_tree[i].Element)) is > 0 and var main ? main
            : filled.FindAll(i => _tree[i].Element.LocalName == "article") is [var only] ? only
            : 0;
    }

    /// <summary>Whether OpenGraph declares the page a product. Its price then matters as much as its description.</summary>
    public bool IsProduct =>
        _tree
            .Named("meta")
            .Any(static one =>
                one.GetAttribute("property") == "og:type"
                && one.GetAttribute("content")?.Contains("product", StringComparison.OrdinalIgnoreCase) == true
            );

    /// <summary>The innermost element that contains all of the article's text.</summary>
    private int Narrow(int frame) => Shown(frame).Last(i => _weights[i].Article == _weights[frame].Article);

    /// <summary>
    /// Widens the content from <c>root</c> towards <c>frame</c>, and returns the outermost ancestor in which the text continues next to the
    /// article.
    /// </summary>
    private int Widen(int root, int frame)
    {
        for (var inner = root; inner != frame; inner = _tree[inner].Parent)
        {
            var (own, parent) = (_tree[inner].Element, _tree[inner].Parent);
            var others = _tree.ChildrenOf(parent).Where(i => i != inner && !Omits(_tree[i].Element)).ToList();
            var flow = others.Where(i => IsFlow(_tree[i].Element) || IsAlike(_tree[i].Element, own)).Sum(i => _weights[i].Shown);
            if (
                flow >= FlowCharactersMin
                || others.Exists(i => _weights[i].HasData)
                || (IsFlow(own) && own.LocalName != "table")
                || (inner == root && own.LocalName is "section" or "tbody")
            )
            {
                root = parent;
            }
        }

        return root;

        static bool IsFlow(IElement element) =>
            element.LocalName is "p" or "pre" or "ul" or "ol" or "li" or "dl" or "dd" or "blockquote" or "table";

        // Whether two elements are repeated parts of one kind, such as the sections of a manual, the posts of a thread or the entries of a
        // list.
        static bool IsAlike(IElement one, IElement other) =>
            one.LocalName == other.LocalName
            && one.ClassName == other.ClassName
            && (one.LocalName is "section" or "article" || one.ClassName is not (null or "row" or "container"));
    }

    /// <summary>
    /// The indexes of the sections that have their own heading and lie between the title and the article, such as an abstract or the NAME
    /// of a manual page.
    /// </summary>
    private List<int> SectionsAfter(int title, int root)
    {
        var parts = _tree
            .ChildrenOf(_tree[title].Parent)
            .Where(i => i > title && _tree[i].End <= root && _weights[i].Shown > 0 && !Omits(_tree[i].Element))
            .SkipWhile(i => !StartsWithHeading(i))
            .Where(i => 2 * _weights[i].Linked < _weights[i].Shown)
            .ToList();
        return parts[..(parts.FindLastIndex(i => !IsHeading(_tree[i].Element)) + 1)];

        bool StartsWithHeading(int index) => IsHeading(_tree[index].Element) || IsHeading(_tree[index].Element.FirstElementChild);

        static bool IsHeading(IElement? element) => element?.LocalName is ['h', >= '2' and <= '6'];
    }

    private IEnumerable<int> NotesAfter(int root, int frame)
    {
        var end = _tree[root].End;
        foreach (var i in Shown(frame))
        {
            if (i >= end && _weights[i].HasNote && Boilerplate.IsNote(_tree[i].Element))
            {
                end = _tree[i].End;
                yield return i;
            }
        }
    }

    /// <summary>The amount and kinds of content in an element, without its omitted parts.</summary>
    private struct Weight
    {
        /// <summary>The number of characters of visible text.</summary>
        public int Shown { get; set; }

        /// <summary>The number of visible characters that belong to the article.</summary>
        public int Article { get; set; }

        /// <summary>The number of visible characters that are in links.</summary>
        public int Linked { get; set; }

        /// <summary>Whether it has code, a price, or a table with headers.</summary>
        public bool HasData { get; set; }

        public bool HasMain { get; set; }

        /// <summary>Whether it has a footnote or the like.</summary>
        public bool HasNote { get; set; }
    }
}
