using Wetware.Core;

namespace Wetware.Crawler.Pages;

/// <summary>
/// The part of tree construction that changes what a tag means, in constant space: foreign content (WHATWG HTML, section 13.2.6.5) and
/// templates.
/// </summary>
internal struct Nesting
{
    private static readonly string[] Roots = ["svg", "math"];
    private static readonly string[] IntegrationPoints = ["foreignobject", "desc", "title", "mi", "mo", "mn", "ms", "mtext"];
    private static readonly string[] Breakouts = (
        "b big blockquote body br center code dd div dl dt em embed h1 h2 h3 h4 h5 h6 head hr i img li listing menu meta nobr ol p pre "
        + "ruby s small span strong strike sub sup table tt u ul var"
    ).Split(' ');

    /// <summary>A stack of bits, innermost last: 1 for an open svg or math element, 0 for HTML inside one.</summary>
    private ulong _levels;
    private int _templates;

    public readonly bool IsForeign => (_levels & 1) != 0;

    public readonly bool InTemplate => _templates > 0;

    /// <summary>Takes a start tag. Returns whether it starts an element of SVG or MathML.</summary>
    public bool Open(scoped in HtmlTag tag)
    {
        BreakOut(tag);
        var (isForeign, isRoot) = (IsForeign, tag.IsAny(Roots));
        if (!tag.ClosesItself && (isRoot || (isForeign && tag.IsAny(IntegrationPoints))))
        {
            _levels = (_levels << 1) | (isRoot ? 1UL : 0);
        }

        // The content of a declarative shadow root is shown.
        _templates += !isForeign && tag.Is("template") && (InTemplate || tag["shadowrootmode"] is null) ? 1 : 0;
        return isForeign || isRoot;
    }

    public void Close(scoped in HtmlTag tag)
    {
        BreakOut(tag);
        if (_levels != 0 && tag.IsAny(Roots))
        {
            _levels >>= IsForeign ? 1 : 2;
        }
        else if (_levels != 0 && !IsForeign && tag.IsAny(IntegrationPoints))
        {
            _levels >>= 1;
        }

        _templates -= InTemplate && tag.Is("template") ? 1 : 0;
        Invariant.Check(_templates >= 0);
    }

    private void BreakOut(scoped in HtmlTag tag)
    {
        while (IsForeign && tag.IsAny(Breakouts))
        {
            _levels >>= 1;
        }
    }
}
