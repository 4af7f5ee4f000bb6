using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// The main content of a page as text or Markdown. If the page shows almost no text, hidden content is considered too. That is revealed in
/// a copy, so the given document does not change.
/// </summary>
internal sealed class MainText
{
    /// <summary>The most characters of visible text that may be only a placeholder for hidden content.</summary>
    private const int TinyCharactersMax = 300;

    /// <summary>
    /// Hidden content replaces such a placeholder if the text with it is at least twice as long as the placeholder, plus this many
    /// characters.
    /// </summary>
    private const int HiddenCharactersMin = 100;

    private readonly PageTree _tree;
    private readonly MainContent _content;

    public MainText(PageTree tree, ContentFavor favor)
    {
        _tree = tree;
        _content = new(_tree, favor);
        Text = PageText.Main(_tree, _content, isMarkdown: false);
        if (Text.Length > TinyCharactersMax)
        {
            return;
        }

        var copy = _tree.Copy();
        if (HiddenContent.Reveal(copy))
        {
            copy = copy.Renumber();
            var content = new MainContent(copy, favor);
            var text = PageText.Main(copy, content, isMarkdown: false);
            if (Text.Length == 0 || text.Length >= (2 * Text.Length) + HiddenCharactersMin)
            {
                (_tree, _content, Text) = (copy, content, text);
            }
        }
    }

    public string Text { get; }

    public string Markdown => PageText.Main(_tree, _content, isMarkdown: true);
}
