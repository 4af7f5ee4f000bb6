namespace Wetware.Crawler.Fetch;

/// <summary>Extracts an item, the data that the user wants, from each page of a crawl. Safe for concurrent use.</summary>
internal interface IItemProcessor
{
    /// <summary>Extracts the item of a page.</summary>
    /// <returns>The item or an error. If extraction fails for the page, return the error instead of throwing an exception.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask<ItemExtract> ProcessAsync(UrlTask task, Visit visit, CancellationToken cancellationToken);
}
