using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>Records the redirects in the results of a crawl, to resolve a link to its final URL.</summary>
internal sealed class Redirects(UrlNormalization normalization)
{
    /// <summary>The longest chain of redirects that is followed, as in browsers. A longer chain is taken for a loop.</summary>
    private const int StepsMax = 20;
    private readonly Dictionary<string, string> _targets = [with(StringComparer.Ordinal)];

    /// <summary>The deduplication key of a URL under the crawl's normalization rules.</summary>
    public string KeyOf(string url) =>
        normalization != UrlNormalization.None && CanonicalUrl.TryParse(url, out var parsed) ? parsed.Key(normalization) : url;

    public void Take(PageItem item)
    {
        if (item.Url != item.FinalUrl)
        {
            _targets[KeyOf(item.Url)] = KeyOf(item.FinalUrl);
        }
    }

    /// <summary>The key of the URL at the end of all redirects.</summary>
    public string EndOf(string url)
    {
        var key = KeyOf(url);
        for (var step = 0; step < StepsMax && _targets.TryGetValue(key, out var next); step++)
        {
            key = next;
        }

        return key;
    }
}
