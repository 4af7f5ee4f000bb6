using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>The options of <c>ww crawl</c> that say what is extracted from each page.</summary>
internal sealed class ExtractFlags
{
    private readonly Option<string[]> _fields = new("--extract")
    {
        Description =
            "A field by a CSS selector, which can end with ::text, ::attr(name), ::url(name) or ::html, or by a JSONPath such as $.price. "
            + "::json(path) and ::re(expression) can follow. 'name[]=' takes all matches. Repeat for several.",
        HelpName = "name=selector",
    };
    private readonly Option<string?> _each = new("--each")
    {
        Description = "Make an item of each element or JSON value that matches, instead of one a page.",
        HelpName = "selector",
    };
    private readonly Option<string[]> _pages = new("--extract-on")
    {
        Description =
            "Make items only of the pages that match one of these, such as '/product/'. The links of the others are still followed.",
        HelpName = "pattern",
    };
    private readonly ListOption _parts = new("--with")
    {
        Description = "Further fields: text or markdown (the main content), jsonld, opengraph, meta.",
        HelpName = "parts",
    };
    private readonly Option<string?> _favor = new("--favor")
    {
        Description = "For text and markdown: only the body of an article, or all that may be content. [default: balance]",
        HelpName = "balance|precision|recall",
    };
    private readonly Option<bool> _utf8 = new("--utf8-body") { Description = "Give the program of --rom each text in UTF-8." };

    public void AddTo(Command command) => Array.ForEach<Option>([_fields, _each, _pages, _parts, _favor, _utf8], command.Options.Add);

    /// <exception cref="WetwareOptionsException">An option is invalid.</exception>
    public ExtractSettings Read(ParseResult parsed)
    {
        var settings = new ExtractSettings
        {
            Fields = [.. (parsed.GetValue(_fields) ?? []).Select(FieldOf)],
            Each = parsed.GetValue(_each) ?? "",
            Parts = (parsed.GetValue(_parts) ?? []).Aggregate(PageParts.None, static (all, name) => all | PartOf(name)),
            Pages = parsed.GetValue(_pages) ?? [],
            Favor = FavorOf(parsed.GetValue(_favor)),
            Utf8Body = parsed.GetValue(_utf8),
        };
        if (parsed.GetValue(_favor) is not null && (settings.Parts & (PageParts.Text | PageParts.Markdown)) == 0)
        {
            throw new WetwareOptionsException("--favor needs --with text or --with markdown");
        }

        return parsed.GetValue(_each) is { } each && (each.Length == 0 || settings.Names.Count == 0)
            ? throw new WetwareOptionsException("--each needs a selector, and fields from --extract")
            : settings;
    }

    private static ExtractField FieldOf(string text) =>
        text.Split('=', 2) is [var left, var selector] && left.Trim() is var name
            ? new ExtractField(name is [.. var bare, '[', ']'] ? bare : name, selector) { IsList = name is [.., '[', ']'] }
            : throw new WetwareOptionsException($"--extract must have the form name=selector, such as title=h1, not '{text}'");

    private static ContentFavor FavorOf(string? name) =>
        name?.ToLowerInvariant() switch
        {
            null or "balance" => ContentFavor.Balance,
            "precision" => ContentFavor.Precision,
            "recall" => ContentFavor.Recall,
            _ => throw new WetwareOptionsException($"--favor must be balance, precision or recall, not '{name}'"),
        };

    private static PageParts PartOf(string name) =>
        Array.Find(Enum.GetValues<PageParts>(), part =>
            part.ToString().Equals(name.Replace("-", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase)
        )
            is not PageParts.None
                and var found
            ? found
            : throw new WetwareOptionsException($"--with takes text, markdown, jsonld, opengraph and meta, not '{name}'");
}
