using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens.Struct;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// A page as a browser without scripts would build it, within limits. Its elements are numbered in the order of the document, so the
/// elements within one follow it. One thread uses it.
/// </summary>
internal sealed class PageTree : IDisposable
{
    private readonly List<Place> _places = [];
    private readonly IDocument _document;
    private readonly CanonicalUrl _url;
    private readonly CancellationToken _stop;
    private readonly long _allocated = GC.GetAllocatedBytesForCurrentThread();
    private IElement? _last;
    private int _elements;

    /// <exception cref="InvalidDataException">The page exceeds a limit.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public PageTree(string html, CanonicalUrl url, CancellationToken stop)
    {
        (_url, _stop) = (url, stop);
        var options = new HtmlParserOptions
        {
            DisableElementPositionTracking = true,
            MaximumDepth = 2 * ScrapeLimits.DepthMax,
            OnCreated = (element, _) => CountElement(element),
            ShouldEmitAttribute = CountAttribute,
            OnToken = (_, _) => CountToken(),
        };

        // The generic overload, which takes a middleware, drops every text node that is only white space.
        _document = new HtmlParser(options).ParseDocument(html.AsMemory());
        Add(_document.DocumentElement, parent: -1, previous: -1, depth: 1);
    }

    public int Count => _places.Count;

    private WebUrl? Base =>
        field ??= UrlParser.Parse(
            Named("base").Select(static one => one.GetAttribute("href")).OfType<string>().FirstOrDefault(""),
            _url.Parts
        ) ?? _url.Parts;

    public Place this[int index] => _places[index];

    public IEnumerable<IElement> Named(string name) => _places.Select(static place => place.Element).Where(one => one.LocalName == name);

    /// <summary>Resolves a reference against the base of the page; null if it is no URL.</summary>
    public string? Resolve(string? reference) =>
        reference is { Length: <= Limits.ReferenceCharactersMax } ? UrlParser.Parse(reference, Base)?.ToString() : null;

    /// <exception cref="OperationCanceledException">The time for the page is over.</exception>
    public void CheckTime() => _stop.ThrowIfCancellationRequested();

    public void Dispose() => _document.Dispose();

    private static void Require(int count, int most, string what)
    {
        if (count > most)
        {
            throw new InvalidDataException(FormattableString.Invariant($"the page has more than {most:N0} {what}"));
        }
    }

    private void CountElement(IElement element)
    {
        Require(++_elements, ScrapeLimits.ElementsMax, "elements");
        var depth = 0;
        for (var above = _last; above is not null; above = above.ParentElement)
        {
            Require(++depth, ScrapeLimits.DepthMax, "levels of elements");
        }

        _last = element;
    }

    /// <summary>The parser also copies elements and texts without a call, so only its allocations show all that a page costs.</summary>
    private void CountToken()
    {
        Require((int)((GC.GetAllocatedBytesForCurrentThread() - _allocated) >> 20), ScrapeLimits.TreeMebibytesMax, "MiB as a tree");
        CheckTime();
    }

    private bool CountAttribute(ref StructHtmlToken token, ReadOnlyMemory<char> _)
    {
        Require(token.Attributes.Count + 1, ScrapeLimits.AttributesMax, "attributes in a tag");
        CountToken();
        return true;
    }

    private int Add(IElement element, int parent, int previous, int depth)
    {
        Require(depth, ScrapeLimits.DepthMax, "levels of elements");
        var (index, children, last) = (_places.Count, element.ChildNodes, -1);
        _places.Add(default);
        for (var i = 0; i < children.Length; i++)
        {
            last = children[i] is IElement child ? Add(child, index, last, depth + 1) : last;
        }

        _places[index] = new Place(element, parent, previous, _places.Count);
        return index;
    }

    /// <summary>
    /// An element with the numbers of its parent and of the sibling before it, or -1, and that of the first one after it.
    /// </summary>
    internal readonly record struct Place(IElement Element, int Parent, int Previous, int End);
}
