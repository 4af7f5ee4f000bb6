using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// A list of CSS selectors, each with what it takes of an element. <c>::text</c> and <c>::attr(name)</c> mean what they mean in Scrapy.
/// Safe for concurrent use.
/// </summary>
internal sealed class FieldSelector
{
    private readonly Choice[] _choices;

    /// <exception cref="FormatException">The selector is invalid.</exception>
    public FieldSelector(string text) =>
        _choices =
            text.Length > ScrapeLimits.SelectorCharactersMax
                ? throw new FormatException($"a selector has at most {ScrapeLimits.SelectorCharactersMax} characters")
                : [.. SelectorText.Split(text, ",").Select(static one => Parse(one.Text.Trim()))];

    private enum Take
    {
        Words,
        OwnTexts,
        AllTexts,
        Attribute,
        Url,
        Html,
    }

    /// <summary>Whether it selects only elements, and names nothing to take of them.</summary>
    public bool IsPlain => Array.TrueForAll(_choices, static one => one.Take == Take.Words);

    /// <summary>The numbers of the matching elements within an element, which can match too.</summary>
    public IEnumerable<int> Elements(PageTree tree, int scope) => Matches(tree, scope).Select(static match => match.Index).Distinct();

    /// <summary>The values within an element, in the order of the document.</summary>
    public IEnumerable<string> Values(PageTree tree, int scope)
    {
        var (taken, wordsOf) = (0, -1);
        foreach (var (index, choice) in Matches(tree, scope))
        {
            // Several selectors can match one element, and one match can contain another.
            if ((choice.Take == Take.AllTexts && index < taken) || (choice.Take == Take.Words && index == wordsOf))
            {
                continue;
            }

            (taken, wordsOf) = (choice.Take == Take.AllTexts ? tree[index].End : taken, choice.Take == Take.Words ? index : wordsOf);
            tree.CheckTime();
            foreach (var value in ValuesOf(tree[index].Element, choice, tree))
            {
                yield return value;
            }
        }
    }

    private static IEnumerable<string> ValuesOf(IElement element, Choice choice, PageTree tree) =>
        choice.Take switch
        {
            Take.OwnTexts => element.ChildNodes.OfType<IText>().Select(static text => text.Data),
            Take.AllTexts => element.Descendants().OfType<IText>().Select(static text => text.Data),
            Take.Attribute => element.GetAttribute(choice.Name) is { } value ? [value] : [],
            Take.Url => tree.Resolve(element.GetAttribute(choice.Name)) is { } url ? [url] : [],
            Take.Html => [element.OuterHtml],
            _ => [PageText.Words(element, tree)],
        };

    private static Choice Parse(string text)
    {
        var start = SelectorText.Find(text, ":").FirstOrDefault(at => text.AsSpan(at).StartsWith("::"), text.Length);
        var (path, end) = (text[..start], text[start..]);
        var isWithin = path is [.., ' '] && path.TrimEnd()[^1] is not ('>' or '+' or '~');
        var parts = end.Split('(', 2);
        var name = parts is [_, [.. var inner, ')']] ? inner.Trim().Trim('"', '\'') : "";
        var take = parts[0] switch
        {
            "" when path.Length > 0 => Take.Words,
            "" => throw new FormatException("a selector is empty"),
            "::text" when parts.Length == 1 => isWithin ? Take.AllTexts : Take.OwnTexts,
            "::html" when parts.Length == 1 => Take.Html,
            "::attr" when name.Length > 0 && !name.Contains(')', StringComparison.Ordinal) => Take.Attribute,
            "::url" when name.Length > 0 && !name.Contains(')', StringComparison.Ordinal) => Take.Url,
            _ => throw new FormatException($"'{end}' is not one of ::text, ::attr(name), ::url(name) and ::html"),
        };
        var needsAny = path.TrimEnd() is [.., '>' or '+' or '~'] && end.Length > 0;
        var inside = isWithin && take != Take.AllTexts ? new SelectorChain(path + "*") : null;
        return new Choice(new SelectorChain(needsAny ? path + "*" : path), inside, take, name);
    }

    private IEnumerable<(int Index, Choice Choice)> Matches(PageTree tree, int scope)
    {
        var own = Array.ConvertAll(_choices, one => one.Chain.Match(tree, scope));
        var inside = Array.ConvertAll(_choices, one => one.Inside?.Match(tree, scope));
        for (var i = 0; i < own[0].Length; i++)
        {
            for (var k = 0; k < _choices.Length; k++)
            {
                if (own[k][i] || inside[k]?[i] == true)
                {
                    yield return (scope + i, _choices[k]);
                }
            }
        }
    }

    /// <summary>One selector of the list. After a space, it also takes from the elements inside its matches.</summary>
    private sealed record Choice(SelectorChain Chain, SelectorChain? Inside, Take Take, string Name);
}
