namespace Wetware.Protocol.Crawls;

/// <summary>A field of the items of a crawl.</summary>
/// <param name="Name">Its name in JSON objects and CSV headers.</param>
/// <param name="Selector">
/// A CSS selector. Alone, it gives the text of an element with white space collapsed. It can end with <c>::text</c>, <c>::attr(name)</c>,
/// <c>::url(name)</c> or <c>::html</c>. A JSONPath, which starts with <c>$</c>, selects from the JSON of a page instead. Any number of
/// <c>::json(path)</c> and <c>::re(expression)</c> can follow either.
/// </param>
public sealed record ExtractField(string Name, string Selector)
{
    /// <summary>Whether the field is a list of all matches. Otherwise it is the first match, or null.</summary>
    public bool IsList { get; init; }
}
