using AngleSharp.Css.Dom;
using AngleSharp.Css.Parser;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// A CSS selector without commas. AngleSharp matches its compound selectors. The combinators between them are applied from left to right
/// with one pass each, because backtracking over ancestors can take time that is a high power of the page's depth. Safe for concurrent use.
/// </summary>
internal sealed class SelectorChain
{
    private readonly List<(char Combinator, ISelector? Compound)> _steps = [];
    private readonly bool _countsSiblings;

    /// <param name="text">
    /// The selector. If it is empty, or begins with a combinator or ":scope", its first step matches only the element in which the search
    /// starts.
    /// </param>
    /// <exception cref="FormatException">The selector is invalid.</exception>
    public SelectorChain(string text)
    {
        _countsSiblings = CountsSiblings(text);
        var combinator = ' ';
        foreach (var (before, compound) in SelectorText.Split(text, " \t\r\n>+~"))
        {
            if (!char.IsWhiteSpace(before))
            {
                combinator = combinator == ' ' ? before : throw Invalid();
                if (_steps.Count == 0)
                {
                    _steps.Add((' ', null));
                }
            }

            if (compound.Length > 0)
            {
                _steps.Add((combinator, compound == ":scope" && _steps.Count == 0 ? null : Parse(compound) ?? throw Invalid()));
                combinator = ' ';
            }
        }

        if (_steps.Count == 0)
        {
            _steps.Add((' ', null));
        }

        _ = combinator == ' ' ? 0 : throw Invalid();

        FormatException Invalid() => new($"'{text.Trim()}' is not a CSS selector; a JSONPath starts with '$'");
    }

    /// <summary>
    /// The numbers of the matching elements in ascending order. The first step matches <c>scope</c> or an element within it. As in Scrapy,
    /// a sibling combinator can then leave the scope.
    /// </summary>
    public List<int> Match(PageTree tree, int scope)
    {
        var root = tree[scope].Element;
        List<int>? before = null;
        foreach (var (combinator, compound) in _steps)
        {
            var reached = before is not null
                ? Reach(tree, before, combinator)
                : Enumerable.Range(scope, compound is null ? 1 : tree[scope].End - scope);
            before = [];
            foreach (var index in reached)
            {
                tree.CheckTime();
                if (
                    compound?.Match(index == 0 && _countsSiblings ? WithParent(tree[0].Element, compound) : tree[index].Element, root)
                    != false
                )
                {
                    before.Add(index);
                }
            }

            before.Sort();
        }

        return before!;
    }

    private static bool CountsSiblings(string text) =>
        text.Contains("-child", StringComparison.OrdinalIgnoreCase) || text.Contains("-of-type", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// In Selectors 4, the root element counts as a first and only child. The selector library needs a parent for that, so a copy of the
    /// root gets one.
    /// </summary>
    private static IElement WithParent(IElement root, ISelector compound) =>
        CountsSiblings(compound.Text) ? (IElement)root.Owner!.CreateElement("div").AppendChild(root.Clone(deep: false)) : root;

    /// <summary>The elements to which a combinator leads, each once.</summary>
    private static IEnumerable<int> Reach(PageTree tree, List<int> from, char combinator) =>
        combinator switch
        {
            '>' => from.SelectMany(tree.ChildrenOf),
            '+' => from.SelectMany(index => SiblingsAfter(tree, index).Take(1)),
            '~' => from.DistinctBy(index => tree[index].Parent).SelectMany(index => SiblingsAfter(tree, index)),
            _ => Descendants(tree, from, withSelf: false),
        };

    /// <summary>The descendants of the elements in <c>from</c>, each once. The input and the result are in ascending order.</summary>
    public static IEnumerable<int> Descendants(PageTree tree, List<int> from, bool withSelf)
    {
        var next = 0;
        foreach (var index in from)
        {
            for (next = Math.Max(next, withSelf ? index : index + 1); next < tree[index].End; next++)
            {
                yield return next;
            }
        }
    }

    private static IEnumerable<int> SiblingsAfter(PageTree tree, int index)
    {
        for (var next = tree[index].End; next < tree.Count && tree[next].Parent == tree[index].Parent; next = tree[next].End)
        {
            yield return next;
        }
    }

    private static ISelector? Parse(string compound)
    {
        try
        {
            // The library's parser silently closes open brackets. So first check that they are balanced: an appended comma must be outside
            // all of them.
            return SelectorText.Find(compound + ",", ",").Any() ? new CssSelectorParser().ParseSelector(compound) : null;
        }
        catch (DomException)
        {
            return null;
        }
    }
}
