using System.Buffers;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens.Struct;
using AngleSharp.Text;

namespace Wetware.Crawler.Scraping;

/// <summary>Parses one page as a browser without scripts would, within limits, and only as far as it is needed.</summary>
/// <param name="html">The page, which must not change while its document is in use.</param>
/// <param name="stop">Cancels the parsing.</param>
internal sealed class PageParser(ReadOnlyMemory<char> html, CancellationToken stop)
{
    /// <summary>These tags can change elements or links that precede them, so parsing cannot stop early if one follows.</summary>
    private static readonly SearchValues<string> s_retroactive = SearchValues.Create(
        ["<html", "<body", "<frameset", "<base"],
        StringComparison.OrdinalIgnoreCase
    );

    private readonly long _allocated = GC.GetAllocatedBytesForCurrentThread();
    private IElement? _last;
    private int _elements;
    private bool _isPastRetroactive;

    /// <summary>
    /// The number of elements at which IsEnough is called next. It doubles each time, so that the calls take linear time in total.
    /// </summary>
    private int _nextQuestion = ScrapeLimits.ElementsPerCheck;

    /// <summary>The attributes that are needed; null for all.</summary>
    public AttributeFilter? Attributes { get; init; }

    /// <summary>
    /// Returns whether the part parsed so far is enough to stop; null to parse the whole page. It is called only when further parsing
    /// cannot rearrange the elements parsed so far.
    /// </summary>
    public Func<IDocument, bool>? IsEnough { get; init; }

    /// <exception cref="InvalidDataException">A count exceeds its limit.</exception>
    public static void Require(int count, int most, string what)
    {
        if (count > most)
        {
            throw new InvalidDataException(FormattableString.Invariant($"the page has more than {most:N0} {what}"));
        }
    }

    /// <exception cref="InvalidDataException">The page exceeds a limit.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public IDocument Parse()
    {
        var source = new TextSource(new ReadOnlyMemoryTextSource(html));
        var parser = new HtmlParser(
            new HtmlParserOptions
            {
                DisableElementPositionTracking = true,
                MaximumDepth = 2 * ScrapeLimits.DepthMax,
                OnCreated = (element, _) => OnElement(element, source),
                ShouldEmitAttribute = OnAttribute,
                // OnToken copies each token, so it is set only for large pages. A smaller page can be costly only through its elements and
                // parse errors, which are checked anyway.
                OnToken = html.Length > ScrapeLimits.UnwatchedCharactersMax ? (_, _) => CheckCost() : null,
            }
        );
        parser.Error += (_, _) => CheckCost();

        // Do not use the generic overload that takes a middleware: it drops every text node that is only white space.
        return parser.ParseDocument(source);
    }

    /// <summary>
    /// Whether further parsing can only append to the document. That is not certain while a table or a formatting element is open: a table
    /// moves stray content before itself, and the end tag of a formatting element, such as b, can move the blocks inside that element
    /// (WHATWG HTML, "foster parenting" and "adoption agency algorithm").
    /// </summary>
    private static bool OnlyAppends(IDocument document)
    {
        for (IElement? open = document.Body; open is not null; open = open.LastElementChild)
        {
            if (open.LocalName is "table" or "select" or "template" || open.Flags.HasFlag(NodeFlags.HtmlFormatting))
            {
                return false;
            }
        }

        return document.Body is not null;
    }

    private void OnElement(IElement element, TextSource source)
    {
        Require(++_elements, ScrapeLimits.ElementsMax, "elements");
        if (_elements % ScrapeLimits.ElementsPerCheck == 1)
        {
            CheckCost();
            var depth = 0;
            for (var above = _last; above is not null; above = above.ParentElement)
            {
                Require(++depth, ScrapeLimits.DepthMax, "levels of elements");
            }
        }

        _last = element;
        if (
            IsEnough is not null
            && _elements >= _nextQuestion
            && element.LocalName != "base"
            && element.Owner is { } document
            && OnlyAppends(document)
        )
        {
            _nextQuestion = _elements < ScrapeLimits.EarlyElementsMax ? 2 * _elements : int.MaxValue;

            // No selector may run before a later <body class=x>: until the parse ends, it would go on seeing the body's former classes.
            _isPastRetroactive = _isPastRetroactive || !html.Span[Math.Min(source.Index, html.Length)..].ContainsAny(s_retroactive);
            if (source.Index < html.Length && _isPastRetroactive && IsEnough(document))
            {
                source.Index = html.Length;
            }
        }
    }

    private bool OnAttribute(ref StructHtmlToken token, ReadOnlyMemory<char> name)
    {
        Require(token.Attributes.Count + 1, ScrapeLimits.AttributesMax, "attributes in a tag");
        return Attributes?.Keeps(token.Name.Memory.Span, name.Span) != false;
    }

    /// <summary>
    /// Checks time and memory. The parser also copies elements and texts without a callback, so only its allocations show a page's full
    /// cost.
    /// </summary>
    private void CheckCost()
    {
        Require((int)((GC.GetAllocatedBytesForCurrentThread() - _allocated) >> 20), ScrapeLimits.TreeMebibytesMax, "MiB as a tree");
        stop.ThrowIfCancellationRequested();
    }
}
