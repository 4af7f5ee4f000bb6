using System.Text.Json.Nodes;
using AngleSharp.Dom;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Extracts items (records with the fields that the user has defined) from an HTML or JSON page. No code outside this folder uses the HTML
/// library, AngleSharp. Safe for concurrent use.
/// </summary>
internal sealed class Scraper
{
    /// <summary>The error of a response in JSON that lacks the list of the items, as <c>{"error": "slow down"}</c> does.</summary>
    public const string NoList = "the JSON lacks the member that has the items";

    private readonly (ExtractField Field, FieldQuery Query)[] _fields;
    private readonly FieldQuery? _each;
    private readonly PageParts _parts;
    private readonly ContentFavor _favor;
    private readonly AttributeFilter? _attributes;

    /// <summary>
    /// Whether parsing can stop early: the page has one item, and each field is the first match of a CSS selector that does not depend on
    /// later markup, as :last-child would.
    /// </summary>
    private readonly bool _takesFirstMatches;

    /// <exception cref="FormatException">A setting is invalid.</exception>
    public Scraper(ExtractSettings settings)
    {
        var names = settings.Names;
        var reason =
            names.Count is 0 or > ScrapeLimits.FieldsMax ? $"an item has 1 to {ScrapeLimits.FieldsMax} fields"
            : names.FirstOrDefault(static name => !IsName(name)) is { } odd
                ? $"'{odd}' is not the name of a field: 1 to {ScrapeLimits.NameCharactersMax} letters, digits, spaces, '_', '-' and '.'"
            : names.CountBy(static name => name, StringComparer.Ordinal).FirstOrDefault(static one => one.Value > 1).Key is { } twice
                ? $"there are two fields with the name '{twice}'"
            : null;
        _fields = reason is null
            ? [.. settings.Fields.Select(static one => (one, new FieldQuery(one.Selector)))]
            : throw new FormatException(reason);
        _each = settings.Each.Length == 0 ? null : new FieldQuery(settings.Each);
        _parts = _each is { IsSelector: true, Selector.IsPlain: false }
            ? throw new FormatException($"'{settings.Each}' must select the elements of items, without ::text or the like")
            : settings.Parts;
        _favor = Enum.IsDefined(settings.Favor)
            ? settings.Favor
            : throw new FormatException("the main content favours precision, recall or neither");
        ReadsJson = _each is null ? Array.Exists(_fields, static one => one.Query.Selector is null) : _each.Selector is null;
        _takesFirstMatches =
            _each is null
            && _parts == PageParts.None
            && Array.TrueForAll(_fields, static one =>
                !one.Field.IsList && one.Query.IsSelector && !SelectorText.MayLookAhead(one.Field.Selector)
            );
        _attributes =
            (_parts & (PageParts.Text | PageParts.Markdown)) != 0
                ? null
                : AttributeFilter.For(
                    settings.Fields.Select(static one => one.Selector).Append(settings.Each),
                    Array.Exists(_fields, static one => one.Query.Selector is { TakesWords: true })
                );
    }

    /// <summary>Whether items can be extracted from JSON responses, because the queries start with a JSONPath.</summary>
    public bool ReadsJson { get; }

    /// <summary>The items of a page in HTML, or why it has none.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ItemExtract Read(ReadOnlyMemory<char> html, CanonicalUrl url, CancellationToken stop)
    {
        try
        {
            // In a page that React has streamed, content at the end of the page replaces placeholders near its start. So such a page is
            // parsed completely.
            var isStreamed = HiddenContent.MayBeStreamed(html.Span);
            using var document = new PageParser(html, stop)
            {
                Attributes = isStreamed ? null : _attributes,
                IsEnough = isStreamed ? null : TestOfStart(html, url, stop),
            }.Parse();
            var tree = new PageTree(document, url, stop);
            return ReadItems(new(isStreamed && HiddenContent.PlaceStreamed(tree) ? tree.Renumber() : tree, stop), default);
        }
        catch (InvalidDataException limit)
        {
            return new ItemExtract("", limit.Message);
        }
    }

    /// <summary>The items of a JSON response; null if the text is not JSON.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ItemExtract? ReadJson(ReadOnlyMemory<char> json, CancellationToken stop)
    {
        try
        {
            return !JsonText.TryParse(json, out var root) ? null
                : _each?.HasStart(root) == false ? new ItemExtract("", NoList)
                : ReadItems(new(tree: null, stop), new(0, root));
        }
        catch (InvalidDataException limit)
        {
            return new ItemExtract("", limit.Message);
        }
    }

    private static bool IsName(string name) =>
        name.Length is > 0 and <= ScrapeLimits.NameCharactersMax
        && name.All(static one => char.IsLetterOrDigit(one) || one is '_' or '-' or '.' or ' ');

    /// <summary>
    /// Returns a predicate that says whether a partly parsed page already determines its items; null if the whole page is needed.
    /// </summary>
    private Func<IDocument, bool>? TestOfStart(ReadOnlyMemory<char> html, CanonicalUrl url, CancellationToken stop)
    {
        if (_parts == PageParts.None && _each?.Selector?.Names.AreAbsentFrom(html, stop) == true)
        {
            return static _ => true;
        }

        var sought = _takesFirstMatches ? Array.FindAll(_fields, one => !one.Query.Selector!.Names.AreAbsentFrom(html, stop)) : null;
        return sought is null
            ? null
            : start =>
                new PageTree(start, url, stop) is var tree && Array.TrueForAll(sought, one => one.Query.Selector!.HasFirstValue(tree));
    }

    private ItemExtract ReadItems(PageData page, ItemScope whole)
    {
        var (rows, room, lacksJson) = (new List<JsonObject>(), (long)ScrapeLimits.ItemBytesMax, false);
        foreach (var scope in ScopesOf(page, whole))
        {
            rows.Add(rows.Count < ScrapeLimits.ItemsMax ? [] : throw ItemList.TooLarge());
            foreach (var (field, query) in _fields)
            {
                var values = query.Values(page, scope, field.IsList).Select(Charge).Take(field.IsList ? int.MaxValue : 1).ToArray();
                rows[^1][field.Name] = field.IsList ? new JsonArray(values) : values.FirstOrDefault();
                lacksJson |= query.ReadsJson && values.Length == 0;
            }
        }

        var (parts, broken) = ReadParts(rows.Count > 0 ? page.Tree : null);
        var items = new ItemList();
        foreach (var row in rows)
        {
            parts.ForEach(part => row[part.Name] = part.Value?.DeepClone());
            items.Add(row);
        }

        var error =
            broken > 0 ? "a JSON-LD script of the page is not JSON"
            : page.HasBrokenJson && (lacksJson || rows.Count == 0) ? "the embedded JSON of the page is not valid"
            : "";
        return new ItemExtract("", error) { Items = items.Items };

        JsonNode Charge(JsonNode value)
        {
            room -= 1 + (value is JsonValue plain && plain.TryGetValue<string>(out var text) ? text : ItemList.TextOf(value)).Length;
            return room >= 0 ? value.DeepClone() : throw ItemList.TooLarge();
        }
    }

    private IEnumerable<ItemScope> ScopesOf(PageData page, ItemScope whole) =>
        _each is null ? [whole]
        : _each.IsSelector ? _each.Selector!.Elements(page.Tree!, 0).Select(static element => new ItemScope(element, null))
        : _each.Values(page, whole, isList: true).Select(static value => new ItemScope(0, value));

    /// <summary>
    /// Reads the requested parts of a page, such as its text or metadata. Without a tree, each part is null. Also returns the number of
    /// JSON-LD scripts that are not valid JSON.
    /// </summary>
    private (List<(string Name, JsonNode? Value)> Parts, int Broken) ReadParts(PageTree? tree)
    {
        var (parts, broken) = (new List<(string, JsonNode?)>(), 0);
        MainText? main = null;
        for (var part = PageParts.Text; part <= PageParts.Meta; part = (PageParts)((int)part << 1))
        {
            if (_parts.HasFlag(part))
            {
                JsonNode? value = part switch
                {
                    _ when tree is null => null,
                    PageParts.Text => JsonValue.Create((main ??= new(tree, _favor)).Text),
                    PageParts.Markdown => JsonValue.Create((main ??= new(tree, _favor)).Markdown),
                    PageParts.JsonLd => PageMetadata.JsonLd(tree, out broken),
                    _ => PageMetadata.Tags(tree, part == PageParts.OpenGraph),
                };
                parts.Add((part.ToString().ToLowerInvariant(), value));
            }
        }

        return (parts, broken);
    }
}
