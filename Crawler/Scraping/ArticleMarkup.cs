using System.Text.RegularExpressions;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Recognizes the boilerplate around an article's text by its class names, ids and phrases.</summary>
internal static partial class ArticleMarkup
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>
    /// The longest text with a link, in characters, that counts as a call to action only because it names a channel such as Twitter. A
    /// longer text is news about that channel.
    /// </summary>
    private const int ChannelCharactersMax = 160;

    [GeneratedRegex(
        "credit|copyright|byline|author|related|recommend|recirc|similar|popular|trending|most-?read|outbrain|taboola|read-?(also|next)|"
            + "comment(?!ary)|kommentar|disqus|newsletter|subscri|sign-?up|paywall-(box|header|message|offer|template)|pull-?quote|lightbox|placeholder|promo|sponsor|advert|affiliate|disclaimer|consent|cookie|privacy|breadcrumb|"
            + "navbar|navigation|pagination|popup|modal|contact|kontakt|donat|(?<![a-z])(ads?|nav|bio|autor|cta|toc|tags|menu|respond|rating|ratings)(?![a-z])",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex ForeignName { get; }

    [GeneratedRegex(
        "teaser|read-?more|share|sharing|sociab|social(?!.*embed)|sidebar|footer|banner|toolbar|gallery|slider|slideshow|carousel|keyword|taglist|postmeta|metadata|timestamp|datum|"
            + "button|backlink|linklist|linkbox|noprint|no-print|editsection|licen[cs]e|(?<!elementor-)widget|overlay|"
            + "(?<![a-z])(meta|date|time|published|updated|btn|more|next|prev|previous|print|tools|rail|skip|topics|utility|categories)(?![a-z])",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex DoubtedName { get; }

    [GeneratedRegex(
        @"(?<!\S)(comments|comment-?list|comments-area|cmp-modal|onetrust-consent-sdk|cookie-?(banner|consent|notice|law-info-bar))(?!\S)|cookiebotdialog",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex RivalName { get; }

    [GeneratedRegex("caption|legend|bildunter", Options, Timeout.Infinite)]
    private static partial Regex CaptionName { get; }

    [GeneratedRegex("image|img|photo|picture|foto|bild|figure|video|media", Options, Timeout.Infinite)]
    private static partial Regex MediaName { get; }

    /// <summary>Starts of lines that lead to other articles, name a photographer, or mark an advertisement.</summary>
    [GeneratedRegex(
        @"^\W{0,4}((read|see) (more|also|next)|also (read|see)|related( \w+)?|more( on this)?|recommended|watch|don.t miss|up next|"
            + @"les(en sie|etipp)( \w+)?|lies auch|auch (interessant|lesen)|mehr (zum thema|dazu)|siehe auch|(à )?(lire|voir) (aussi|également)|à lire|"
            + @"(lee|lea|ver) (también|más)|te puede interesar|leia (também|mais)|leggi anche|lees (ook|meer)|(czytaj|zobacz) (też|także|również|więcej)|"
            + @"(\w{0,8}(photos?|fotos?|bild(er)?|image|picture|illustration|grafik))( credits?| source| by)?|credits?|tags?|filed under|posted in|themen|kategorien?|schlag(worte|wörter))\s?[:|>»]"
            + @"|^\W{0,4}(advertisement|anzeige|werbung|publicidad|publicité|reklama|sponsored|(story|article) continues.{0,30})\W{0,4}$|^(©|copyright\s?([©:(\d]|by\b))|all rights reserved",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex Label { get; }

    [GeneratedRegex(
        @"newsletter|subscri(?!bers|bed)|abonn(?!ent|és)|sign up|follow (us|me|@|\w+ (\w+ )?on)|folg(e|en sie|t) uns|click here|klicken sie|"
            + @"in the comments|kommentar|affiliate|akismet|javascript|contributed (to this|report)|(reporting|editing) by",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex Appeal { get; }

    /// <summary>Words that suggest a call to action, but that can also occur in news.</summary>
    [GeneratedRegex(@"twitter|facebook|instagram|whatsapp|telegram|@\w|patreon|donat|spende|cookie", Options, Timeout.Infinite)]
    private static partial Regex Channel { get; }

    public static bool IsCaption(IElement element, string names) =>
        element.LocalName == "figcaption" || element.GetAttribute("itemprop") == "caption" || CaptionName.IsMatch(names);

    /// <summary>Whether an element is never a part of an article, not even its title or its lead.</summary>
    public static bool IsForeign(IElement element, string names) =>
        element.LocalName is "nav" or "dialog" or "address" or "label"
        || element.GetAttribute("role") is "navigation" or "contentinfo" or "search" or "dialog"
        || element.GetAttribute("itemprop") is "author"
        || ForeignName.IsMatch(names);

    /// <summary>Whether an element's markup suggests that it is not part of the running text.</summary>
    public static bool IsDoubted(IElement element, string names) =>
        element.LocalName is "form" or "time" or "article"
        || Boilerplate.IsLandmark(element)
        || DoubtedName.IsMatch(names)
        || IsSwitchedOff(element);

    /// <summary>Whether an element is a cookie dialog or a comment section. Their long texts can outweigh a short article.</summary>
    public static bool IsRival(IElement element) =>
        element.LocalName is "div" or "section" or "ol" or "ul" or "aside"
        && RivalName.IsMatch($"{element.Id} {element.ClassName}")
        && element.QuerySelector("h1, main") is null;

    /// <summary>
    /// Whether an element's tag, class or id marks it as a container for an image or a video. A short text in it is then a caption.
    /// </summary>
    public static bool IsMedia(IElement element, string names) => element.LocalName == "figure" || MediaName.IsMatch(names);

    public static bool IsLabel(string text) => Label.IsMatch(text);

    /// <summary>Whether the words of a call to action are themselves a link.</summary>
    public static bool HasAppealLink(TextBlock block) =>
        block.Linked > 0
        && block.Element.Children.Any(static one =>
            one.LocalName == "a" && (Appeal.IsMatch(one.TextContent) || Channel.IsMatch(one.TextContent))
        );

    /// <summary>
    /// Whether a text at the end of an article is a call to action: it promotes the site or asks something of the reader.
    /// </summary>
    public static bool IsAppeal(TextBlock block)
    {
        var isAside = 5 * block.Aside > 4 * block.Length;
        return Appeal.IsMatch(block.Text)
            || (isAside && block.Linked > 0)
            || ((isAside || (block.Linked > 0 && block.Length <= ChannelCharactersMax)) && Channel.IsMatch(block.Text));
    }

    /// <summary>
    /// An element's class and id, with a hyphen between the words of camel case. The id of a heading or a section is left out, because it
    /// is derived from its text.
    /// </summary>
    public static string NamesOf(IElement element)
    {
        var id = element.LocalName is "section" or ['h', _] or "a" or "span" && element.Id != "comments" ? null : element.Id;
        var names = TextCut.At($"{element.ClassName} {id}", Limits.TextCharactersMax);
        return Neutral.Replace(CamelCase.Replace(names, "-"), "");
    }

    /// <summary>
    /// Whether an element has the CSS class "hidden", and no responsive class such as "md:block" that may show it on larger screens.
    /// </summary>
    private static bool IsSwitchedOff(IElement element) =>
        element.ClassList.Contains("hidden") && element.ClassName?.Contains(':', StringComparison.Ordinal) == false;

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex CamelCase { get; }

    /// <summary>
    /// Matches classes that name an element's topic, state or layout instead of its role, such as "tag-cookies" or "has-sidebar". They are
    /// ignored.
    /// </summary>
    [GeneratedRegex(@"(?<!\S)(tag|category|has|with|no(?!-print)|is|field--label)-\S*|(?<!\S)[^\s:\[]*[:\[]\S*", Options, Timeout.Infinite)]
    private static partial Regex Neutral { get; }
}
