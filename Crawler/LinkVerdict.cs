namespace Wetware.Crawler;

/// <summary>What the scope of a crawl says about a link.</summary>
internal enum LinkVerdict
{
    Follow,
    OutOfScope,
    Filtered,
    TooDeep,
}
