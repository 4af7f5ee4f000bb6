namespace Wetware.Protocol.Crawls;

/// <summary>
/// Whether the extraction of a page's main content favours precision or recall, where it is unclear if a part belongs to that content.
/// </summary>
public enum ContentFavor
{
    /// <summary>
    /// For an article, what surrounds its text is dropped. For manuals and lists, everything that may be content is kept.
    /// </summary>
    Balance = 0,

    /// <summary>For an article, only its body is kept, without its title.</summary>
    Precision = 1,

    /// <summary>For every page, everything that may be content is kept.</summary>
    Recall = 2,
}
