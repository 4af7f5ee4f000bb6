using Wetware.Crawler;
using Wetware.Crawler.Fetch;

namespace Wetware.Host.Services.Crawling;

/// <summary>Replaces a program that this node cannot run, and reports the reason for every page.</summary>
internal sealed class NoProcessor(string why) : IItemProcessor
{
    public ValueTask<ItemExtract> ProcessAsync(UrlTask task, Visit visit, CancellationToken cancellationToken) =>
        new(new ItemExtract(string.Empty, why));
}
