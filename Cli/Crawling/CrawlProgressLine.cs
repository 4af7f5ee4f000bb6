using System.Globalization;
using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Shows the counts and the speed of a crawl on a <see cref="ProgressLine"/>.</summary>
internal sealed class CrawlProgressLine(ProgressLine progress)
{
    private (ulong Results, TimeSpan Time)? _first;

    public void Show(CrawlStatus status, TimeSpan elapsed)
    {
        var (results, since) = _first ??= (status.Results, elapsed);
        var rate = ((double)status.Results - results) / Math.Max((elapsed - since).TotalSeconds, 0.1);
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{elapsed.TotalSeconds, 6:0.0} s  {status.Results} results  {status.Waiting} waiting  {status.Leased} in progress  "
                + $"{rate:0} pages/s  {status.Retries} retries"
        );
        line += status.State == CrawlState.Paused ? $"\npaused  {status.Reason}" : "";
        progress.Show(string.Join('\n', CrawlText.Hosts(status).Prepend(line)), elapsed);
    }
}
