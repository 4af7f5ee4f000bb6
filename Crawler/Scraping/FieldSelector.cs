using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// A list of CSS selectors, each with a suffix that says what to extract from a matching element. <c>::text</c> and <c>::attr(name)</c>
/// mean what they mean in Scrapy. Safe for concurrent use.
/// </summary>
internal sealed class FieldSelector
{
    private readonly Choice[] _choices;

    /// <exception cref="FormatException">The selector is invalid.</exception>
    public FieldSelector(string text)
    {
        _choices = [.. SelectorText.Split(text, ",").Select(static one => Parse(one.Text.Trim()))];
        Names = new(text);
    }

    private enum Take
    {
        Words,
        Html,
        Attribute,
        Url,
        Text,
    }

    public RequiredNames Names { get; }

    /// <summary>Whether the text of a script keeps its white space, which matters within strings.</summary>
    public bool KeepsScripts { get; init; }

    /// <summary>Whether the selector only selects elements, without a suffix such as <c>::text</c> or <c>::attr(name)</c>.</summary>
    public bool IsPlain => Array.TrueForAll(_choices, static one => one.Take == Take.Words);

    /// <summary>Whether any selector of the list has no suffix, and so extracts an element's text as a browser shows it.</summary>
    public bool TakesWords => Array.Exists(_choices, static one => one.Take == Take.Words);

    /// <summary>The indexes of the matching elements within the element <c>scope</c>, which can itself match.</summary>
    public IEnumerable<int> Elements(PageTree tree, int scope) => Matches(tree, scope).Select(static match => match.Element);

    /// <summary>
    /// The extracted values within the element <c>scope</c>, in document order. A node that several selectors match gives its value once.
    /// </summary>
    public IEnumerable<string> Values(PageTree tree, int scope) =>
        Matches(tree, scope).Select(match => ValueOf(match, tree)).OfType<string>();

    /// <summary>Whether a partly parsed page already has the complete first value, so that the rest of the page cannot change it.</summary>
    public bool HasFirstValue(PageTree start) =>
        Matches(start, 0).FirstOrDefault() is { } first
        && (first.Take == Take.Text ? first.Text + 1 : start[first.Element].TextEnd) < start.Texts.Count
        && ValueOf(first, start) is not null;

    private string? ValueOf(Match match, PageTree tree)
    {
        tree.CheckTime();
        return match.Take switch
        {
            Take.Text => tree.Texts[match.Text].Node.Data,
            Take.Attribute => tree[match.Element].Element.Attributes[match.Attribute]!.Value,
            Take.Url => tree.Resolve(tree[match.Element].Element.Attributes[match.Attribute]!.Value),
            Take.Html => tree[match.Element].Element.OuterHtml,
            _ when KeepsScripts && tree[match.Element].Element is { LocalName: "script" } script => script.TextContent,
            _ => PageText.Words(tree[match.Element].Element, tree),
        };
    }

    private static Choice Parse(string text)
    {
        var start = SelectorText.Find(text, ":").FirstOrDefault(at => text.AsSpan(at).StartsWith("::"), text.Length);
        var (path, end) = (text[..start], text[start..]);
        var parts = end.Split('(', 2);
        var name = parts is [_, [.. var inner, ')']] ? inner.Trim().Trim('"', '\'').Replace("\\", "", StringComparison.Ordinal) : "";
        var take = parts[0].ToLowerInvariant() switch
        {
            "" when path.Length > 0 => Take.Words,
            "" => throw new FormatException("a selector is empty"),
            "::text" when parts.Length == 1 => Take.Text,
            "::html" when parts.Length == 1 => Take.Html,
            "::attr" when name.Length > 0 && !name.Contains(')', StringComparison.Ordinal) => Take.Attribute,
            "::url" when name.Length > 0 && !name.Contains(')', StringComparison.Ordinal) => Take.Url,
            _ => throw new FormatException(
                $"'{end}' is not one of ::text, ::attr(name), ::url(name), ::html, ::json(path) and ::re(expression)"
            ),
        };
        var last = SelectorText.Split(path, " \t\r\n>+~").Last().Text;
        var isAny = take switch
        {
            Take.Words => false,
            Take.Html => last is "" && path is not "",
            _ => last is "" or "*",
        };
        if (!isAny)
        {
            return new Choice(new SelectorChain(path), IsDeep: false, take, name);
        }

        // In Scrapy, "p ::text" and "p *::text" also take from the p itself.
        path = path[..^last.Length];
        var isDeep = path.TrimEnd() is not [.., '>' or '+' or '~'];
        return new Choice(new SelectorChain(isDeep ? path : path + "*"), isDeep, take, name);
    }

    private static void AddOwnTexts(List<Match> matches, PageTree tree, int index)
    {
        var next = tree[index].FirstText;
        foreach (var child in tree.ChildrenOf(index))
        {
            AddUpTo(tree[child].FirstText);
            next = tree[child].TextEnd;
        }

        AddUpTo(tree[index].TextEnd);

        void AddUpTo(int end)
        {
            for (; next < end; next++)
            {
                matches.Add(new(next, int.MaxValue, -1, Take.Text));
            }
        }
    }

    private static int IndexOf(INamedNodeMap attributes, string name)
    {
        for (var i = 0; i < attributes.Length; i++)
        {
            // In SVG, the parser turns the prefix xlink: into a namespace. Restore it for the comparison.
            var one = attributes[i]!;
            var written = one.NamespaceUri == NamespaceNames.XLinkUri ? "xlink:" + one.LocalName : one.Name;
            if (written.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return i;
            }
        }

        return -1;
    }

    private IEnumerable<Match> Matches(PageTree tree, int scope)
    {
        var matches = new List<Match>();
        foreach (var choice in _choices)
        {
            var found = choice.Chain.Match(tree, scope);
            foreach (var index in choice.IsDeep ? SelectorChain.Descendants(tree, found, withSelf: true) : found)
            {
                var attribute = choice.Name.Length > 0 ? IndexOf(tree[index].Element.Attributes, choice.Name) : -1;
                if (choice.Take == Take.Text)
                {
                    AddOwnTexts(matches, tree, index);
                }
                else if (attribute >= 0 || choice.Name.Length == 0)
                {
                    matches.Add(new(tree[index].FirstText, index, attribute, choice.Take));
                }
            }

            matches = _choices.Length > 1 ? [.. matches.Distinct()] : matches;
        }

        return matches.OrderBy(static one => (one.Text, one.Element, one.Attribute, one.Take));
    }

    /// <summary>One selector of the list. With <c>IsDeep</c>, values are also extracted from the descendants of its matches.</summary>
    private sealed record Choice(SelectorChain Chain, bool IsDeep, Take Take, string Name);

    /// <summary>
    /// A matched text node, element or attribute. Sorting by its indexes gives document order: a text node sorts after the tags that
    /// precede it.
    /// </summary>
    private sealed record Match(int Text, int Element, int Attribute, Take Take);
}
