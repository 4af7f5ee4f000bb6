using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Chooses the blocks (paragraphs, headings, list entries and the like) that make up an article. It starts with those that Readability
/// (Mozilla's algorithm for finding an article) has found, and removes those whose markup, links or wording suggest boilerplate. It adds
/// what Readability tends to miss: further parts of the text, code, tables, notes, the title and the lead paragraph.
/// </summary>
internal sealed class ArticleBody
{
    /// <summary>
    /// The longest line, in characters, that can be a label ("Read more:") or a call to action. A longer line is article text that only
    /// starts like one.
    /// </summary>
    private const int LabelCharactersMax = 320;

    /// <summary>The minimum length of a lead paragraph in characters.</summary>
    private const int LeadCharactersMin = 70;

    /// <summary>
    /// The minimum length in characters of a list entry before the article's text. Shorter entries name the author or the date.
    /// </summary>
    private const int EntryCharactersMin = 30;

    /// <summary>
    /// The maximum number of blocks between a heading and the text that it introduces. With more, the heading belongs to something else.
    /// </summary>
    private const int HeadBlocksMax = 60;

    /// <summary>
    /// A block counts as near the article's paragraphs if an element that holds some of them is within this many levels, counting upwards
    /// from the block's own element.
    /// </summary>
    private const int NearLevelsMax = 4;

    private readonly PageTree _tree;
    private readonly ArticleBlocks _page;
    private readonly List<TextBlock> _blocks;

    /// <summary>The number of the article's paragraphs with each kind of markup.</summary>
    private readonly Dictionary<string, int> _proseShapes;

    private ArticleBody(PageTree tree, ArticleBlocks page)
    {
        (_tree, _page, _blocks) = (tree, page, page.All);
        _proseShapes = _blocks
            .Where(static one => one is { IsFound: true, IsProse: true })
            .CountBy(one => ShapeOf(one) ?? one.Element.LocalName, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
    }

    private IEnumerable<TextBlock> Kept => _blocks.Where(static one => one.IsKept);

    /// <summary>Sets <c>IsKept</c> on the blocks of the article, and returns whether any of them is running text.</summary>
    /// <param name="tree">The page.</param>
    /// <param name="page">Its blocks.</param>
    /// <param name="isStrict">
    /// Whether to keep only the running text, without additions such as the title, the lead paragraph and notes.
    /// </param>
    /// <param name="isDeclared">Whether the page says that it is an article. If not, its links and short lines may be content.</param>
    public static bool Choose(PageTree tree, ArticleBlocks page, bool isStrict, bool isDeclared)
    {
        var body = new ArticleBody(tree, page);
        foreach (var (i, block) in page.All.Index())
        {
            block.IsKept = block.IsFound && body.IsFit(i);
        }

        body.AddMissed();
        var title = body.FindTitle();
        body.AddOutweighing(title);
        body.TrimStart(title);
        body.TrimEnd(keepsNotes: !isStrict);
        body.DropEmptySections();
        if (!isStrict)
        {
            if (!isDeclared)
            {
                body.AddDoubtful(title);
            }

            body.AddHead(title);
        }

        return body.StartAfter(-1) >= 0;
    }

    /// <summary>The index of the first kept block of running text after <c>at</c>; -1 if there is none.</summary>
    private int StartAfter(int at) => _blocks.FindIndex(at + 1, static one => one.IsKept && one.IsProse);

    /// <summary>Whether a block shows no sign of being boilerplate. A long paragraph is accepted despite a suspicious class name.</summary>
    private bool IsFit(int at)
    {
        _tree.CheckTime();
        var block = _blocks[at];
        return block.Length > LabelCharactersMax
            ? (!block.IsDoubted || block is { IsFound: true, IsForeign: false, IsProse: true }) && !IsLink(at)
            : !block.IsDoubted && !IsLink(at) && (block.IsUnit || !IsLabel(block));
    }

    private bool IsLabel(TextBlock block) => ArticleMarkup.IsLabel(block.Text) && StandsOut(block);

    /// <summary>
    /// Whether a block's markup sets it apart from the running text. Only then can its words drop it: "Sign up before May" is a call to
    /// action as a link or in a box, and may be news in a paragraph like all others.
    /// </summary>
    private bool StandsOut(TextBlock block)
    {
        if (4 * block.Linked > block.Length || 2 * block.Aside > block.Length || block.IsDoubted || ArticleMarkup.HasAppealLink(block))
        {
            return true;
        }

        var isPlain = block.Element.ClassList.Length == 0 && (block.Element.LocalName == "p" || block.IsEntry || block.HeadingLevel > 0);
        var isInText = Ancestors(block.Owner).Skip(1).TakeWhile(i => !_page.IsMajor(i)).All(i => _tree[i].Element.ClassList.Length == 0);
        return !(isPlain && isInText) && _proseShapes.GetValueOrDefault(ShapeOf(block) ?? block.Element.LocalName) < 2;
    }

    /// <summary>
    /// Whether a block is only a link to somewhere else. A bare URL and a data table count as content, and so does an
    /// entry of a list that also has text.
    /// </summary>
    private bool IsLink(int at)
    {
        var block = _blocks[at];
        var hasLabel = block.Text.Contains(':', StringComparison.Ordinal) && !block.EndsSentence;
        if (block.Linked < (hasLabel ? 0.6 : 0.8) * block.Length || block.HasUrl || block.IsUnit)
        {
            return false;
        }

        var isAmongText = block.Element.LocalName == "li" && _blocks.Skip(at - 2).Take(5).Any(one => IsSibling(one) && !one.IsMostlyLinks);

        // Links in a nested list are content if the outer entry has its own text, such as "In progress:".
        isAmongText |=
            block is { IsFound: true, Element: { LocalName: "li", ParentElement.ParentElement: { LocalName: "li" } outer } }
            && outer.ChildNodes.Any(static one => one is IText text && !string.IsNullOrWhiteSpace(text.Data));

        // A linked heading before running text is content: a review links the heading of each section to its product.
        var headsText =
            block.HeadingLevel > 1
            && _blocks.ElementAtOrDefault(at + 1) is { IsProse: true } next
            && IsSibling(next)
            && _page.IsMajor(_tree[block.Owner].Parent);
        return !isAmongText && !headsText;

        bool IsSibling(TextBlock other) => other.Element.Parent == block.Element.Parent;
    }

    /// <summary>
    /// Adds blocks that Readability has missed, mainly those with the same markup as the kept paragraphs. A site marks up all paragraphs of
    /// an article alike, even where advertisements or images divide it.
    /// </summary>
    private void AddMissed()
    {
        var prose = Kept.Where(static one => one.IsProse).ToList();
        var containers = prose.Select(ContainerOf).ToHashSet();
        var shapes = prose.Select(ShapeOf).Where(static one => one is not null).ToHashSet(StringComparer.Ordinal);
        foreach (var (_, block) in _blocks.Index().Where(one => prose.Count > 0 && !one.Item.IsKept && IsFit(one.Index)))
        {
            var isAfterStart = block.Texts[0] > prose[0].Texts[0];
            var isWithin = isAfterStart && block.Texts[0] < prose[^1].Texts[0];
            var isNear = Ancestors(block.Owner).Take(NearLevelsMax).Any(containers.Contains);
            var isAlike = shapes.Contains(ShapeOf(block)) || (block.Element.LocalName == "p" && containers.Contains(ContainerOf(block)));
            block.IsKept =
                (block.IsProse && isAlike)
                || (isWithin && isNear && (block.HeadingLevel > 1 || block.IsEntry || block.IsProse))
                || (block.IsUnit && (isWithin || isNear))
                || (_page[block.Owner].IsNote && isAfterStart);
        }
    }

    /// <summary>
    /// Adds the long paragraphs after the title if they have more than twice as much text as the kept blocks, because the kept blocks are
    /// then only an introduction.
    /// </summary>
    private void AddOutweighing(int title)
    {
        var frame = title < 0 ? 0 : Ancestors(_blocks[title].Owner).FirstOrDefault(i => _tree[i].Element.LocalName is "article" or "main");
        var missed = _blocks
            .Skip(title + 1)
            .Where(one =>
                one is { IsKept: false, IsForeign: false, IsProse: true, Length: > LabelCharactersMax } && one.Owner < _tree[frame].End
            )
            .ToList();
        if (frame > 0 && missed.Sum(static one => one.Length) > 2 * Kept.Sum(static one => one.Length))
        {
            missed.ForEach(static one => one.IsKept = true);
        }
    }

    private IEnumerable<int> Ancestors(int element)
    {
        for (var i = element; i > 0; i = _tree[i].Parent)
        {
            yield return i;
        }
    }

    private int ContainerOf(TextBlock block) => block.Element.LocalName == "p" ? _tree[block.Owner].Parent : block.Owner;

    /// <summary>
    /// A signature of a block's markup: the tag and class names of its element and two ancestors. Null if the element and its parent have
    /// no class.
    /// </summary>
    private string? ShapeOf(TextBlock block)
    {
        var elements = Ancestors(block.Owner).Take(3).Select(i => _tree[i].Element).ToList();
        return elements.Take(2).Any(static one => one.ClassName is { Length: > 0 })
            ? string.Join(
                ' ',
                elements.Select(static one => $"{one.LocalName}.{TextCut.At(one.ClassName ?? "", Limits.TextCharactersMax)}")
            )
            : null;
    }

    /// <summary>
    /// The block index of the article's title: the heading whose text occurs in the page's title element or og:title, or else the last h1
    /// before the running text; -1 if there is none.
    /// </summary>
    private int FindTitle()
    {
        var (total, sum, start) = (Kept.Sum(static one => one.Length), 0, StartAfter(-1));
        if (start < 0)
        {
            return -1;
        }

        var firstQuarter = _blocks.FindIndex(one => one.IsKept && 4 * (sum += one.Length) > total);
        var shared = _tree.Named("meta").FirstOrDefault(static one => one.GetAttribute("property") == "og:title")?.GetAttribute("content");
        string[] names = [_tree.Named("title").FirstOrDefault()?.TextContent ?? "", shared ?? ""];
        int[] choices =
        [
            _blocks.FindLastIndex(firstQuarter, one => IsHeading(one, 1) && IsNamed(one)),
            _blocks.FindLastIndex(start, one => IsHeading(one, 2) && IsNamed(one)),
            _blocks.FindLastIndex(start, one => IsHeading(one, 1)),
        ];
        var title = choices.FirstOrDefault(static at => at >= 0, -1);
        return StartAfter(title) - title <= HeadBlocksMax ? title : -1;

        static bool IsHeading(TextBlock block, int level) => block.HeadingLevel == level && !block.IsForeign;

        bool IsNamed(TextBlock block) =>
            Array.Exists(names, name =>
                3 * block.Text.Length > name.Length && name.Contains(block.Text, StringComparison.OrdinalIgnoreCase)
            );
    }

    /// <summary>Whether a short line has the same plain markup as the article's paragraphs, as a verse, a score or a price has.</summary>
    private bool IsPlainParagraph(TextBlock block) =>
        block is { Element: { LocalName: "p", Attributes.Length: 0 }, Linked: 0, Aside: 0 } && _page.IsMajor(_tree[block.Owner].Parent);

    /// <summary>
    /// Drops what precedes the title, and the short lines before the running text, which name the site's section, the author and the date.
    /// </summary>
    private void TrimStart(int title)
    {
        foreach (var (i, block) in _blocks.Index().Where(static one => one.Item.IsKept))
        {
            if (i <= title)
            {
                block.IsKept = i < title && block.Length > LabelCharactersMax;
            }
            else if (block.IsProse || block.IsUnit)
            {
                return;
            }
            else
            {
                block.IsKept =
                    IsPlainParagraph(block)
                    || block.HeadingLevel > 0
                    || block.EndsSentence
                    || block.Length > (block.IsEntry ? EntryCharactersMin : LeadCharactersMin);
            }
        }
    }

    /// <summary>Drops the short lines and calls to action at the end of the article, but at most a quarter of its characters.</summary>
    private void TrimEnd(bool keepsNotes)
    {
        var room = Kept.Sum(static one => one.Length) / 4;
        foreach (var block in Kept.Reverse())
        {
            var isAppeal = block.Length <= LabelCharactersMax && ArticleMarkup.IsAppeal(block) && StandsOut(block);
            var isText =
                IsPlainParagraph(block)
                || block.IsProse
                || block.IsUnit
                || (block is { HeadingLevel: 0, Linked: 0 } && (block.IsEntry || block.EndsSentence));
            room -= block.Length;
            if (
                room < 0
                || (isText && !isAppeal)
                || (keepsNotes && _page[block.Owner].IsNote)
                || block.Element.Closest("blockquote") is not null
            )
            {
                return;
            }

            block.IsKept = false;
        }
    }

    /// <summary>Drops a heading or a short line if the links that it introduces were dropped, as with "More stories".</summary>
    private void DropEmptySections()
    {
        for (var i = _blocks.Count - 1; i >= 0; i--)
        {
            var block = _blocks[i];
            if (
                block.IsKept
                && block is { HeadingLevel: > 0 } or { Length: < LeadCharactersMin, EndsSentence: false, IsEntry: false, IsUnit: false }
            )
            {
                // Skip captions when looking for the next block, because a caption can stand between a heading and its text.
                var next = _blocks
                    .Skip(i + 1)
                    .Take(HeadBlocksMax)
                    .FirstOrDefault(static one => one.IsKept || !one.IsDoubted || one.IsMostlyLinks);
                block.IsKept = next is null ? block.HeadingLevel == 0 : next.IsKept || !next.IsMostlyLinks;
            }
        }
    }

    /// <summary>
    /// Adds all blocks that Readability has found, except menus, captions and the like. Also adds the sections between the title and the
    /// text, such as an abstract or the NAME of a manual page.
    /// </summary>
    private void AddDoubtful(int title)
    {
        var head = title >= 0 ? _blocks[(title + 1)..Math.Max(title + 1, StartAfter(title))] : [];
        var sections = head.SkipWhile(static one => one.HeadingLevel == 0)
            .Where(static one => one is { IsDoubted: false, IsMostlyLinks: false });
        foreach (var block in sections.Reverse().SkipWhile(static one => one.HeadingLevel > 0))
        {
            block.IsKept = true;
        }

        _blocks.ForEach(static block => block.IsKept |= block is { IsFound: true, IsForeign: false });
    }

    /// <summary>Adds the title, and the lead paragraph between the title and the text.</summary>
    private void AddHead(int title)
    {
        var start = Math.Max(title + 1, StartAfter(title));
        var head = title >= 0 ? _blocks[(title + 1)..start] : _blocks[Math.Max(start - 2, 0)..start].FindAll(static one => one.IsFound);
        var lead = head.Find(one =>
            one
                is { Length: >= LeadCharactersMin, IsForeign: false }
                    and ({ EndsSentence: true } or { IsProse: true } or { HeadingLevel: > 0 })
            && 4 * one.Linked < one.Length
            && !IsLabel(one)
            && !Kept.Any(other => other.Text == one.Text)
        );
        lead?.IsKept = true;
        _blocks.ElementAtOrDefault(title)?.IsKept = true;
    }
}
