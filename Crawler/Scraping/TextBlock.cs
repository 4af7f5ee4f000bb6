using System.Text;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>A paragraph, a heading, an entry of a list or a cell: texts that a browser shows together.</summary>
internal sealed class TextBlock(int owner, IElement element, bool isUnit)
{
    /// <summary>The length in characters from which a block counts as running text, even if it does not end like a sentence.</summary>
    private const int ProseCharactersMin = 140;

    /// <summary>The length in characters from which a block that ends like a sentence counts as running text.</summary>
    private const int SentenceCharactersMin = 40;

    private readonly StringBuilder _text = new();
    private int _found;
    private int _doubted;
    private int _foreign;

    /// <summary>
    /// The index, in document order, of the innermost block-level element that contains the text; for code or a data table, of that whole
    /// element.
    /// </summary>
    public int Owner => owner;

    public IElement Element => element;

    /// <summary>The indexes of the block's text nodes that are not only white space.</summary>
    public List<int> Texts { get; } = [];

    public string Text => field ??= _text.ToString().Trim();

    /// <summary>
    /// The length in characters. A Chinese, Japanese or Korean character counts as three, because it carries about as much information as
    /// three letters.
    /// </summary>
    public int Length { get; private set; }

    /// <summary>The number of characters in links to other pages.</summary>
    public int Linked { get; private set; }

    /// <summary>The number of characters in italics or small print.</summary>
    public int Aside { get; private set; }

    public bool IsKept { get; set; }

    public int HeadingLevel => element.LocalName is ['h', >= '1' and <= '6' and var level] ? level - '0' : 0;

    /// <summary>Whether the block is code or a table of data, which is kept or dropped as a whole.</summary>
    public bool IsUnit => isUnit;

    /// <summary>Whether it is a part of a list or of a quotation.</summary>
    public bool IsEntry => element.LocalName is "li" or "dt" or "dd" || element.ParentElement?.LocalName is "li" or "dd" or "blockquote";

    /// <summary>
    /// Whether Readability (Mozilla's algorithm for finding an article) has assigned more than half of the block to the article.
    /// </summary>
    public bool IsFound => 2 * _found > Length;

    /// <inheritdoc cref="TextContext.IsDoubted"/>
    public bool IsDoubted => 2 * _doubted > Length;

    /// <inheritdoc cref="TextContext.IsForeign"/>
    public bool IsForeign => 2 * _foreign > Length;

    public bool IsMostlyLinks => 2 * Linked >= Length;

    public bool HasUrl => Text.Contains("://", StringComparison.Ordinal) || Text.Contains("www.", StringComparison.Ordinal);

    public bool EndsSentence =>
        Text.AsSpan().TrimEnd("\"'\u201C\u201D\u2019\u00BB\u00AB)] \u00A0")
            is [.., '.' or '!' or '?' or '\u2026' or '\u3002' or '\u0964' or '\u061F'];

    public bool IsProse => HeadingLevel == 0 && !IsMostlyLinks && Length >= (EndsSentence ? SentenceCharactersMin : ProseCharactersMin);

    public static int LengthOf(string text)
    {
        var (length, isGap) = (0, true);
        foreach (var one in text)
        {
            var wasGap = isGap;
            isGap = char.IsWhiteSpace(one);
            if (!isGap || !wasGap)
            {
                length += one is >= '\u3040' and <= '\uD7A3' ? 3 : 1;
            }
        }

        return isGap && length > 0 ? length - 1 : length;
    }

    public void Add(int number, string text, bool isFound, in TextContext context)
    {
        var length = LengthOf(text);
        Texts.Add(number);
        _text.Append(text);
        Length += length;
        _found += isFound ? length : 0;
        Linked += context.IsLinked ? length : 0;
        _doubted += context.IsDoubted ? length : 0;
        _foreign += context.IsForeign ? length : 0;
        Aside += context.IsAside ? length : 0;
    }
}
