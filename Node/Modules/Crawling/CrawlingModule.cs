using System.Collections.ObjectModel;
using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Host.Services;
using Wetware.Host.Services.Crawling;

namespace Wetware.Host.Modules;

/// <summary>
/// Takes part in the crawls of the cluster, and sends the HTTP requests of programs: the services <c>crawls</c> and <c>http</c>. List a
/// <see cref="ProgramsModule"/> before it, because any crawl can bring a WebAssembly program that processes its pages.
/// </summary>
public sealed class CrawlingModule : IWetwareModule
{
    // Typed as object, because the real type would load the crawler's assembly before the first crawl.
    private readonly object? _pageHandlers;

    /// <summary>Creates the module.</summary>
    public CrawlingModule() { }

    internal CrawlingModule(object? pageHandlers, CrawlRenewal? renewal)
    {
        _pageHandlers = pageHandlers;
        Renewal = renewal;
    }

    /// <summary>
    /// The application's code for the pages of crawls, by the name that a crawl asks for. Register the same handlers on every node.
    /// </summary>
    public IReadOnlyDictionary<string, PageHandler> PageHandlers
    {
        get => (IReadOnlyDictionary<string, PageHandler>?)_pageHandlers ?? ReadOnlyDictionary<string, PageHandler>.Empty;
        init => _pageHandlers = value;
    }

    internal CrawlRenewal? Renewal { get; }

    /// <inheritdoc/>
    public ModuleInstance Create(ModuleContext node)
    {
        ArgumentNullException.ThrowIfNull(node);
        var programs = node.Find<NodePrograms>()
            ?? throw new WetwareOptionsException("Modules must have a ProgramsModule before the CrawlingModule");
        return new NodeCrawls(this, programs, node);
    }
}
