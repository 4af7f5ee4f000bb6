using AngleSharp.Dom;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Numbers the elements of a document in document order, so that an element's descendants directly follow it. Not safe for concurrent use.
/// </summary>
internal sealed class PageTree
{
    private readonly List<Place> _places = [];
    private readonly List<(IText Node, int Parent)> _texts = [];
    private readonly CanonicalUrl _url;
    private readonly CancellationToken _stop;

    /// <exception cref="InvalidDataException">The page is too deep.</exception>
    public PageTree(IDocument document, CanonicalUrl url, CancellationToken stop)
        : this(document.DocumentElement, url, stop) { }

    private PageTree(IElement root, CanonicalUrl url, CancellationToken stop)
    {
        (_url, _stop) = (url, stop);
        Add(root, parent: -1, depth: 1);
    }

    public int Count => _places.Count;

    public CanonicalUrl Url => _url;

    /// <summary>The text nodes in the order of the document, each with the number of its parent element.</summary>
    public IReadOnlyList<(IText Node, int Parent)> Texts => _texts;

    private WebUrl? Base =>
        field ??= UrlParser.Parse(
            Named("base").Select(static one => one.GetAttribute("href")).OfType<string>().FirstOrDefault(""),
            _url.Parts
        ) ?? _url.Parts;

    public Place this[int index] => _places[index];

    /// <summary>Builds a new tree for the same document, after the document has been changed.</summary>
    public PageTree Renumber() => new(_places[0].Element, _url, _stop);

    /// <summary>A tree over a deep copy of the document, so that changes to it do not affect this one.</summary>
    public PageTree Copy() => new((IElement)_places[0].Element.Clone(deep: true), _url, _stop);

    public IEnumerable<IElement> Named(string name) => _places.Select(static place => place.Element).Where(one => one.LocalName == name);

    public IEnumerable<int> ChildrenOf(int index)
    {
        for (var child = index + 1; child < _places[index].End; child = _places[child].End)
        {
            yield return child;
        }
    }

    /// <summary>Resolves a reference against the base of the page; null if it is not a valid URL.</summary>
    public string? Resolve(string? reference) =>
        reference is { Length: <= Limits.ReferenceCharactersMax } ? UrlParser.Parse(reference, Base)?.ToString() : null;

    /// <exception cref="OperationCanceledException">The extraction has timed out or was cancelled.</exception>
    public void CheckTime() => _stop.ThrowIfCancellationRequested();

    private void Add(IElement element, int parent, int depth)
    {
        PageParser.Require(depth, ScrapeLimits.DepthMax, "levels of elements");
        var (index, children, firstText) = (_places.Count, element.ChildNodes, _texts.Count);
        _places.Add(default);
        for (var i = 0; i < children.Length; i++)
        {
            var child = children[i];
            if (child is Element inner)
            {
                Add(inner, index, depth + 1);
            }
            else if (child is IText { Length: > 0 } text)
            {
                _texts.Add((text, index));
            }
        }

        _places[index] = new Place(element, parent, _places.Count, firstText, _texts.Count);
    }

    /// <summary>
    /// An element with the number of its parent (-1 for the root), the number of the first element after its descendants, and the range of
    /// its text nodes.
    /// </summary>
    internal readonly record struct Place(IElement Element, int Parent, int End, int FirstText, int TextEnd);
}
