using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>A node compiles the programs of <c>--rom</c> before it starts their crawl, which takes longer than other requests.</summary>
internal static class CompileWait
{
    /// <summary>Smaller programs compile too fast to be worth a notice.</summary>
    private const int NoticeBytesMin = 1 << 20;

    /// <summary>How long a node tries to compile one program. Then it answers that it has given up.</summary>
    private static readonly TimeSpan s_compileTimeMax = TimeSpan.FromMinutes(5);

    /// <summary>Announces the compilation, and returns the timeout for the start of the crawl.</summary>
    /// <exception cref="WetwareException">The cluster does not answer within the usual timeout.</exception>
    public static async Task<TimeSpan> BeginAsync(CrawlRequest request, CrawlClient crawls, TimeSpan timeout, CancellationToken stop)
    {
        if (request.Rom.IsEmpty)
        {
            return timeout;
        }

        // Without this read, a lost quorum would look like a long compilation.
        await RequestTimeout.WithinAsync(timeout, crawls.ListAsync, stop).ConfigureAwait(false);
        if (request.Rom.Length + request.ItemFilters.Sum(static filter => (long)filter.Length) >= NoticeBytesMin)
        {
            await Console
                .Error.WriteLineAsync("waiting for the node to compile the programs of --rom, which can take a minute the first time", stop)
                .ConfigureAwait(false);
        }

        return timeout + (s_compileTimeMax * (1 + request.ItemFilters.Count));
    }
}
