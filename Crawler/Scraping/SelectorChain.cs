using AngleSharp.Css.Dom;
using AngleSharp.Css.Parser;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// A CSS selector without commas. The library matches its compound selectors. The combinators between them are applied from left to right
/// with one pass each, because backtracking over ancestors can take a power of the page's depth. Safe for concurrent use.
/// </summary>
internal sealed class SelectorChain
{
    private readonly List<(char Combinator, ISelector? Compound)> _steps = [];

    /// <param name="text">The selector. Without a first compound, or with ":scope", it starts at the element in which it searches.</param>
    /// <exception cref="FormatException">It is invalid.</exception>
    public SelectorChain(string text)
    {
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

        FormatException Invalid() => new($"'{text.Trim()}' is not a CSS selector");
    }

    /// <summary>For an element and each one within it, whether it matches.</summary>
    public bool[] Match(PageTree tree, int scope)
    {
        var (root, count) = (tree[scope].Element, tree[scope].End - scope);
        bool[]? before = null;
        foreach (var (combinator, compound) in _steps)
        {
            // An element is reached if the combinator leads to it from a match of the step before.
            var (matches, reached) = (new bool[count], before is null ? null : new bool[count]);
            for (var i = 0; i < count; i++)
            {
                var place = tree[scope + i];
                if (reached is not null)
                {
                    var from = (combinator is ' ' or '>' ? place.Parent : place.Previous) - scope;
                    reached[i] = from >= 0 && (before![from] || (combinator is ' ' or '~' && reached[from]));
                }

                tree.CheckTime();
                matches[i] = reached?[i] != false && (compound?.Match(place.Element, root) ?? (i == 0));
            }

            before = matches;
        }

        return before!;
    }

    private static ISelector? Parse(string compound)
    {
        try
        {
            // The library's parser closes open brackets in silence.
            return SelectorText.Find(compound + ",", ",").Any() ? new CssSelectorParser().ParseSelector(compound) : null;
        }
        catch (DomException)
        {
            return null;
        }
    }
}
