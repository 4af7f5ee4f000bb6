using System.Text;
using Wetware.Core;

namespace Wetware.Crawler.Pages;

/// <summary>
/// Finds the start tags of a text by the tokenization rules of WHATWG HTML, section 13.2.5. Comments, raw text, script data, templates and
/// attribute values hide tags as they do in a browser. The scanner makes one pass without recursion, so its cost is linear for every page.
/// It also reads XML, whether it is well-formed or not, and expands no entities of a DTD.
/// Invariant: every call of <see cref="MoveNext"/> that finds a tag shortens the rest of the text.
/// </summary>
internal ref struct HtmlScanner(ReadOnlySpan<char> text, Markup markup)
{
    private const string SectionStart = "<![CDATA[";

    /// <summary>
    /// The most characters of markup that are searched for the label of a link. The limit leaves room for an icon before the text.
    /// </summary>
    private const int LabelCharactersMax = 1024;

    private ReadOnlySpan<char> _rest = text;
    private ReadOnlySpan<char> _rawText;
    private Nesting _nesting;

    /// <summary>A namespace prefix, with its colon, that is removed from tag names.</summary>
    public ReadOnlySpan<char> Prefix { get; init; }

    /// <summary>The start tag that was found most recently.</summary>
    public HtmlTag Tag { get; private set; }

    /// <summary>Whether the tag belongs to SVG or MathML.</summary>
    public bool IsForeign { get; private set; }

    /// <summary>Whether the tag is after the start of a form and before its end.</summary>
    public bool InForm { get; private set; }

    /// <summary>The content of a style element as it is written.</summary>
    public readonly ReadOnlySpan<char> Style => _rawText.IsEmpty && !Tag.ClosesItself ? HtmlText.Before(_rest, "<") : _rawText;

    /// <summary>Moves to the next start tag. Returns false at the end of the text.</summary>
    public bool MoveNext()
    {
        var before = _rest.Length;
        while (_rest.IndexOf('<') is >= 0 and var next)
        {
            _rest = _rest[next..];
            if (_rest is not [_, var first, ..] || !char.IsAsciiLetter(first))
            {
                SkipOther();
            }
            else if (ReadStartTag())
            {
                Invariant.Check(_rest.Length < before);
                return true;
            }
        }

        return false;
    }

    /// <summary>The decoded text between <c>Tag</c> and the next tag.</summary>
    public readonly string Text()
    {
        if (markup != Markup.Xml)
        {
            return HtmlText.Decode(Start(_rawText.IsEmpty ? HtmlText.Before(_rest, "<") : _rawText), isAttribute: false);
        }

        var result = new StringBuilder();
        for (var rest = Tag.ClosesItself ? [] : Start(_rest); ; )
        {
            var plain = HtmlText.Before(rest, "<");
            result.Append(HtmlText.Decode(plain, isAttribute: true));
            rest = rest[plain.Length..];
            if (!rest.StartsWith(SectionStart) || rest.IndexOf("]]>") is not (>= 0 and var end))
            {
                return result.ToString();
            }

            result.Append(rest[SectionStart.Length..end]);
            rest = rest[(end + 3)..];
        }
    }

    /// <summary>The start of the visible text of the link that <c>Tag</c> opens, without the tags inside it.</summary>
    public readonly string Label()
    {
        var (label, isInTag) = (new StringBuilder(), false);
        var rest = _rest[..Math.Min(_rest.Length, LabelCharactersMax)];
        foreach (var one in rest.IndexOf("</a>", StringComparison.OrdinalIgnoreCase) is >= 0 and var end ? rest[..end] : rest)
        {
            isInTag |= one == '<';
            label.Append(one, isInTag ? 0 : 1);
            isInTag &= one != '>';
        }

        return HtmlText.Decode(label.ToString(), isAttribute: false);
    }

    private static ReadOnlySpan<char> Start(ReadOnlySpan<char> text) => text[..Math.Min(text.Length, Limits.ReferenceCharactersMax)];

    private bool ReadStartTag()
    {
        var tag = Tag = ReadTag(1);
        IsForeign = markup == Markup.Html && _nesting.Open(tag);
        InForm |= tag.Is("form");
        _rawText = markup == Markup.Html && !IsForeign && tag.IsAny(RawText.Names) ? _rest[..RawText.EndOf(_rest, tag.Name)] : [];
        _rest = _rest[_rawText.Length..];
        return tag.Length > 0 && !_nesting.InTemplate;
    }

    private HtmlTag ReadTag(int nameStart)
    {
        if (!Prefix.IsEmpty && _rest[nameStart..].StartsWith(Prefix) && _rest[(nameStart + Prefix.Length)..] is [>= 'a' and <= 'z', ..])
        {
            nameStart += Prefix.Length;
        }

        var tag = new HtmlTag(_rest[nameStart..]);
        _rest = tag.Length == 0 ? [] : _rest[(nameStart + tag.Length)..];
        return tag;
    }

    private void SkipOther()
    {
        if (_rest is [_, '/', var first, ..] && char.IsAsciiLetter(first))
        {
            var tag = ReadTag(2);
            _nesting.Close(tag);
            InForm &= !tag.Is("form");
        }
        else if (_rest.StartsWith("<!--"))
        {
            SkipComment();
        }
        else if (_rest.StartsWith(SectionStart) && (markup == Markup.Xml || _nesting.IsForeign))
        {
            SkipPast("]]>");
        }
        else
        {
            SkipPast(_rest is [_, '/' or '!' or '?', ..] ? ">" : "<");
        }
    }

    private void SkipComment()
    {
        // A comment ends with "-->" or "--!>". Only "-->" may share its dashes with the opening "<!--": "<!-->" is a whole comment, but
        // "<!--!>" is not.
        var comment = _rest;
        do
        {
            SkipPast(">");
        } while (!_rest.IsEmpty && !comment[..^_rest.Length].EndsWith("-->") && !comment[4..^_rest.Length].EndsWith("--!>"));
    }

    private void SkipPast(string end) => _rest = _rest.IndexOf(end) is >= 0 and var at ? _rest[(at + end.Length)..] : [];
}
