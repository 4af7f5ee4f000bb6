using System.Text.Json.Nodes;
using AngleSharp.Dom;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Scraping;

/// <summary>Makes the items of an HTML page by selectors. Only this folder uses the HTML library. Safe for concurrent use.</summary>
internal sealed class Scraper
{
    private readonly (ExtractField Field, FieldSelector Selector)[] _fields;
    private readonly FieldSelector? _each;
    private readonly PageParts _parts;
    private readonly AttributeFilter? _attributes;

    /// <summary>Whether the start of a page can decide its item.</summary>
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
            ? [.. settings.Fields.Select(static one => (one, new FieldSelector(one.Selector)))]
            : throw new FormatException(reason);
        _each = settings.Each.Length == 0 ? null : new FieldSelector(settings.Each);
        _parts = _each is { IsPlain: false }
            ? throw new FormatException($"'{settings.Each}' must select the elements of items, without ::text or the like")
            : settings.Parts;
        _takesFirstMatches =
            _each is null
            && _parts == PageParts.None
            && Array.TrueForAll(_fields, static one => !one.Field.IsList && !SelectorText.MayLookAhead(one.Field.Selector));
        _attributes =
            (_parts & (PageParts.Text | PageParts.Markdown)) != 0
                ? null
                : AttributeFilter.For(settings.Fields.Select(static one => one.Selector).Append(settings.Each));
    }

    /// <summary>The items of a page, or why it has none.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ItemExtract Read(ReadOnlyMemory<char> html, CanonicalUrl url, CancellationToken stop)
    {
        try
        {
            using var document = new PageParser(html, stop) { Attributes = _attributes, IsEnough = TestOfStart(html, url, stop) }.Parse();
            var tree = new PageTree(document, url, stop);
            var (parts, broken) = ReadParts(tree);
            var items = new ItemList();
            foreach (var scope in _each?.Elements(tree, 0) ?? [0])
            {
                var (item, room) = (new JsonObject(), (long)ScrapeLimits.ItemBytesMax);
                foreach (var (field, selector) in _fields)
                {
                    var values = selector
                        .Values(tree, scope)
                        .Select(value => (room -= value.Length + 1) >= 0 ? (JsonNode)value : throw ItemList.TooLarge());
                    item[field.Name] = field.IsList ? new JsonArray([.. values]) : values.FirstOrDefault();
                }

                parts.ForEach(part => item[part.Name] = part.Value.DeepClone());
                items.Add(item);
            }

            return new ItemExtract("", broken > 0 ? "a JSON-LD script of the page is not JSON" : "") { Items = items.Items };
        }
        catch (InvalidDataException limit)
        {
            return new ItemExtract("", limit.Message);
        }
    }

    private static bool IsName(string name) =>
        name.Length is > 0 and <= ScrapeLimits.NameCharactersMax
        && name.All(static one => char.IsLetterOrDigit(one) || one is '_' or '-' or '.' or ' ');

    /// <summary>Returns the test whether a start of the page decides its items; null if only the whole page does.</summary>
    private Func<IDocument, bool>? TestOfStart(ReadOnlyMemory<char> html, CanonicalUrl url, CancellationToken stop)
    {
        if (_parts == PageParts.None && _each?.Names.AreAbsentFrom(html, stop) == true)
        {
            return static _ => true;
        }

        var sought = _takesFirstMatches ? Array.FindAll(_fields, one => !one.Selector.Names.AreAbsentFrom(html, stop)) : null;
        return sought is null
            ? null
            : start => new PageTree(start, url, stop) is var tree && Array.TrueForAll(sought, one => one.Selector.HasFirstValue(tree));
    }

    private (List<(string Name, JsonNode Value)> Parts, int Broken) ReadParts(PageTree tree)
    {
        var (parts, broken) = (new List<(string, JsonNode)>(), 0);
        MainContent? content = null;
        for (var part = PageParts.Text; part <= PageParts.Meta; part = (PageParts)((int)part << 1))
        {
            if (_parts.HasFlag(part))
            {
                JsonNode value = part switch
                {
                    PageParts.Text or PageParts.Markdown => JsonValue.Create(
                        PageText.Main(tree, content ??= new(tree), part == PageParts.Markdown)
                    ),
                    PageParts.JsonLd => PageMetadata.JsonLd(tree, out broken),
                    _ => PageMetadata.Tags(tree, part == PageParts.OpenGraph),
                };
                parts.Add((part.ToString().ToLowerInvariant(), value));
            }
        }

        return (parts, broken);
    }
}
