using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>The options for fetching pages.</summary>
internal sealed record FetcherOptions
{
    /// <summary>The defaults.</summary>
    public static FetcherOptions Default { get; } = new();

    /// <summary>The crawl's settings.</summary>
    public FetchSettings Settings { get; init; } = FetchSettings.Default;

    /// <summary>The time for establishing a connection.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of redirects that are followed for one URL. A URL with more of them is refused.</summary>
    public int RedirectsMax { get; init; } = 10;

    /// <summary>Validates the options.</summary>
    /// <exception cref="ArgumentException">An option is out of range; the message names it.</exception>
    public void Validate()
    {
        var reason = FetchRules.Reject(Settings);
        Require(reason is null, nameof(Settings), reason);
        Require(ConnectTimeout > TimeSpan.Zero, nameof(ConnectTimeout));
        Require(RedirectsMax >= 0, nameof(RedirectsMax));
    }

    private static void Require(bool condition, string name, string? reason = null)
    {
        if (!condition)
        {
            throw new ArgumentException(reason ?? $"the fetcher option {name} is out of range", name);
        }
    }
}
