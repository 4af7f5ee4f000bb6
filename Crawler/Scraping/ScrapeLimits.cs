namespace Wetware.Crawler.Scraping;

/// <summary>
/// The limits on extracting items (records of data) from a page. Unless a limit says otherwise, a page that exceeds it gets an error in
/// place of its items.
/// </summary>
internal static class ScrapeLimits
{
    /// <summary>
    /// The maximum nesting depth of elements. Real pages have a few dozen levels, and the code that writes text recurses into them.
    /// </summary>
    public const int DepthMax = 256;

    /// <summary>The most elements of a page. Each takes some hundred bytes.</summary>
    public const int ElementsMax = 150_000;

    /// <summary>
    /// The most MiB that the parser may allocate for a page, including garbage. It is enough for some megabytes of dense markup.
    /// </summary>
    public const int TreeMebibytesMax = 128;

    /// <summary>The most attributes of a tag. The parser compares each with all others, so the cost is quadratic.</summary>
    public const int AttributesMax = 512;

    /// <summary>The most values in a JSON text. Each takes about a hundred bytes.</summary>
    public const int JsonValuesMax = 1_000_000;

    /// <summary>The maximum nesting depth of a JSON text. A deeper text is treated as invalid JSON.</summary>
    public const int JsonDepthMax = 56;

    /// <summary>The most bytes of all items of a page, so that its result fits in a queue message.</summary>
    public const int ItemBytesMax = 2 << 20;

    /// <summary>The most items of a page.</summary>
    public const int ItemsMax = 20_000;

    /// <summary>The maximum number of fields of an item. Crawls with more are refused.</summary>
    public const int FieldsMax = 128;

    /// <summary>
    /// The maximum length in characters of a selector, which bounds the recursion of the selector parser. Crawls with longer ones are
    /// refused.
    /// </summary>
    public const int SelectorCharactersMax = 1024;

    /// <summary>The maximum length in characters of the name of a field. Crawls with longer ones are refused.</summary>
    public const int NameCharactersMax = 64;

    /// <summary>
    /// The most work for finding an article, measured as the sum of the depths of all nodes: a second or two. A page above this limit gets
    /// no error; its main content is then chosen from its markup alone.
    /// </summary>
    public const int ArticleCostMax = 300_000;

    /// <summary>The number of characters that count as one unit of <c>ArticleCostMax</c>.</summary>
    public const int ArticleCharactersPerCost = 100;

    /// <summary>
    /// The number of pairs of siblings that count as one unit of <c>ArticleCostMax</c>. They cost time because SmartReader, the library
    /// that finds the article, locates the next sibling by a linear search.
    /// </summary>
    public const int ArticleSiblingPairsPerCost = 100;

    /// <summary>Pages of up to this many characters are not checked for time and memory at each token.</summary>
    public const int UnwatchedCharactersMax = 3 << 20;

    /// <summary>The number of elements between two checks of time, memory and depth while a page is parsed.</summary>
    public const int ElementsPerCheck = 16;

    /// <summary>
    /// The parser tries to stop early only within this many elements. A field that has not been found by then is probably absent.
    /// </summary>
    public const int EarlyElementsMax = 2048;
}
