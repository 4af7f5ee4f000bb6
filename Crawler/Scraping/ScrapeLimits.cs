namespace Wetware.Crawler.Scraping;

/// <summary>The limits of extraction. A page beyond one of them gets an error in place of its items.</summary>
internal static class ScrapeLimits
{
    /// <summary>Elements within each other. Real pages have a few dozen, and writers of text recurse over them.</summary>
    public const int DepthMax = 256;

    /// <summary>Elements of a page, each of which takes some hundred bytes.</summary>
    public const int ElementsMax = 150_000;

    /// <summary>MiB that the parser allocates for a page, with its garbage: enough for some megabytes of dense markup.</summary>
    public const int TreeMebibytesMax = 128;

    /// <summary>Attributes of a tag. The parser compares each with all others.</summary>
    public const int AttributesMax = 512;

    /// <summary>Bytes of all items of a page, so that its result fits a message.</summary>
    public const int ItemBytesMax = 2 << 20;

    /// <summary>Items of a page.</summary>
    public const int ItemsMax = 20_000;

    /// <summary>Fields of an item. Crawls with more are refused.</summary>
    public const int FieldsMax = 128;

    /// <summary>Characters of a selector, which bound the recursion of its parser. Crawls with longer ones are refused.</summary>
    public const int SelectorCharactersMax = 1024;

    /// <summary>Characters of the name of a field. Crawls with longer ones are refused.</summary>
    public const int NameCharactersMax = 64;
}
