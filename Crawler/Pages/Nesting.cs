using Wetware.Core;

namespace Wetware.Crawler.Pages;

/// <summary>
/// Tracks, in constant space, the state of HTML's tree construction that changes what a tag means: foreign content (WHATWG HTML, section
/// 13.2.6.5) and templates.
/// </summary>
internal struct Nesting
{
    private const int Svg = 1;
    private const int Math = 5;
    private const int LevelBits = 4;

    /// <summary>
    /// The elements that switch between HTML and foreign content: svg and math, each followed by its integration points, which contain HTML
    /// again.
    /// </summary>
    private static readonly string[] Borders = ["svg", "foreignobject", "desc", "title", "math", "mi", "mo", "mn", "ms", "mtext"];
    private static readonly string[] Breakouts = (
        "b big blockquote body br center code dd div dl dt em embed h1 h2 h3 h4 h5 h6 head hr i img li listing menu meta nobr ol p pre "
        + "ruby s small span strong strike sub sup table tt u ul var"
    ).Split(' ');

    /// <summary>
    /// A stack of the open elements from Borders, each stored in four bits as its index in Borders plus one. The innermost is in the lowest
    /// bits.
    /// </summary>
    private ulong _levels;
    private int _templates;

    public readonly bool IsForeign => Top(_levels) is Svg or Math;

    public readonly bool InTemplate => _templates > 0;

    /// <summary>Handles a start tag. Returns whether it starts an element of SVG or MathML.</summary>
    public bool Open(scoped in HtmlTag tag)
    {
        BreakOut(tag);
        var (isForeign, isRoot) = (IsForeign, tag.Is("svg") || tag.Is("math"));
        var border = isForeign || isRoot ? BorderOf(tag) : 0;
        if (border > 0 && !tag.ClosesItself && (!isForeign || Top(_levels) == (border < Math ? Svg : Math)))
        {
            _levels = (_levels << LevelBits) | (uint)border;
        }

        // A template with shadowrootmode is a declarative shadow root. Browsers show its content, so it does not count as a template.
        _templates += !isForeign && tag.Is("template") && (InTemplate || tag["shadowrootmode"] is null) ? 1 : 0;
        return isForeign || isRoot;
    }

    public void Close(scoped in HtmlTag tag)
    {
        BreakOut(tag);
        for (var levels = _levels; levels != 0; levels >>= LevelBits)
        {
            if (tag.Is(Borders[Top(levels) - 1]))
            {
                _levels = levels >> LevelBits;
                break;
            }
        }

        _templates -= InTemplate && tag.Is("template") ? 1 : 0;
        Invariant.Check(_templates >= 0);
    }

    private static int Top(ulong levels) => (int)(levels % (1 << LevelBits));

    private static int BorderOf(scoped in HtmlTag tag)
    {
        var border = Borders.Length;
        while (border > 0 && !tag.Is(Borders[border - 1]))
        {
            border--;
        }

        return border;
    }

    private void BreakOut(scoped in HtmlTag tag)
    {
        while (IsForeign && tag.IsAny(Breakouts))
        {
            _levels >>= LevelBits;
        }
    }
}
