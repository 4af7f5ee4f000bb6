using Microsoft.Extensions.Logging;
using Wetware.Host.Modules;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Services.Processes;

namespace Wetware.Host;

/// <summary>
/// The options of a <see cref="WetwareNode"/>: those of the runtime, and those of its modules. Immutable. Use a <c>with</c> expression to
/// change an option.
/// </summary>
public sealed record WetwareOptions : RuntimeOptions
{
    // Typed as object, because a field of the real type would make every node load the crawler's assembly.
    private readonly object? _pageHandlers;

    /// <inheritdoc cref="RuntimeOptions.Default"/>
    public static new WetwareOptions Default { get; } = new();

    /// <summary>The options that can be set from text, as in a configuration file.</summary>
    internal static IReadOnlyList<Setting> Settings => field ??= Setting.Of(typeof(WetwareOptions));

    /// <summary>
    /// The average number of messages per second that one account can publish on this node, including its programs. Further messages wait.
    /// The limit exists because each signed message causes work on every node.
    /// </summary>
    [Setting("Messages per second that one account can publish to topics. Further ones wait.", Min = "1")]
    public int PublishesPerSecondMax { get; init; } = EphemeralModule.PublishesPerSecondDefault;

    /// <summary>The options with which a node of <c>ww crawl</c> resumes its crawl.</summary>
    internal Services.Crawling.CrawlRenewal? CrawlRenewal { get; init; }

    /// <summary>
    /// The application's handlers for crawled pages, keyed by the name with which a crawl selects one. Give every node the same handlers.
    /// </summary>
    public IReadOnlyDictionary<string, Crawler.Fetch.PageHandler> PageHandlers
    {
        get =>
            (IReadOnlyDictionary<string, Crawler.Fetch.PageHandler>?)_pageHandlers
            ?? System.Collections.ObjectModel.ReadOnlyDictionary<string, Crawler.Fetch.PageHandler>.Empty;
        init => _pageHandlers = value;
    }

    /// <summary>The limits for the programs on the node.</summary>
    [Settings(typeof(ProcessOptions))]
    public ProcessOptions Processes { get; init; } = ProcessOptions.Default;

    internal override IEnumerable<IWetwareModule> BundledModules =>
        [
            new ProgramsModule { Options = Processes },
            new CrawlingModule(_pageHandlers, CrawlRenewal),
            new EphemeralModule { PublishesPerSecondMax = PublishesPerSecondMax },
        ];

    internal override IReadOnlyList<Setting> TextSettings => Settings;

    /// <summary>The defaults in a new record, which <see cref="Setting.Set"/> can change.</summary>
    internal static WetwareOptions Changeable() => Default with { Processes = ProcessOptions.Default with { } };

    internal override void MigrateFolder(ILogger logger, CancellationToken cancellationToken) =>
        Migration.FolderMigration.Run(DataFolder, logger, cancellationToken);
}
