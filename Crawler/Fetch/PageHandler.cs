namespace Wetware.Crawler.Fetch;

/// <summary>
/// The application's code for each page of a crawl. It runs on the node that has fetched the page, for several pages at a time, and again
/// for the same page if that node dies before the result is stored. If it throws, the page's result has the exception's message in its
/// extraction error, and no items.
/// </summary>
/// <param name="page">The page.</param>
/// <param name="cancellationToken">Cancelled when the crawl stops, or when the handler's timeout for this page expires.</param>
public delegate ValueTask<PageOutput> PageHandler(FetchedPage page, CancellationToken cancellationToken);
