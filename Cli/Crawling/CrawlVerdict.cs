using Wetware.Cli.Connections;
using Wetware.Cli.Export;
using Wetware.Client;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Decides whether the items of a crawl that another command has started are complete, as that command would have.</summary>
internal sealed class CrawlVerdict : IDisposable
{
    private readonly CrawlStatus _status;
    private readonly CrawlFiles _files;

    /// <param name="status">The crawl, as it was before its results are read.</param>
    /// <param name="loss">The accepted losses.</param>
    /// <param name="accepted">Error statuses that are accepted besides those of the crawl.</param>
    public CrawlVerdict(CrawlStatus status, Allowance loss, IEnumerable<ushort> accepted)
    {
        var request = status.LossRules ?? new([]);
        request = request with { AcceptedStatuses = [.. request.AcceptedStatuses, .. accepted] };
        _status = status;
        _files = new(
            new(request, File: null, ResultFormat.Text, CsvMode.Safe, Mirror: null, IsRetry: false) { Rules = new() { Loss = loss } }
        );
    }

    /// <summary>Whether a crawl makes items. One that 0.9.0 has started shows that only by its fields.</summary>
    public static bool HasItems(CrawlStatus status) => status.LossRules is not null || status.Fields.Count > 0;

    public void Take(PageItem item) => _files.Take(item, isLoginLost: false);

    /// <summary>Reads and takes the results below an offset.</summary>
    public Task ReadAsync(Connector connector, WetwareClient client, ulong end, CancellationToken cancellationToken)
    {
        var follower = new ResultsFollower(connector, _status.Id, 0) { Resumption = Resumption.None };
        return follower.RunAsync<PageItem>(
            client,
            crawls => (id, from, stop) => crawls.ResultsAsync(id, from, stop).TakeWhile(result => result.Offset < end),
            (_, item) => Take(item),
            cancellationToken
        );
    }

    /// <summary>Prints what is missing, and returns the exit code.</summary>
    /// <param name="status">The crawl, at a moment whose results have all been taken.</param>
    public int Report(CrawlStatus status)
    {
        _files.Finish(status);
        var notes = _files.Audit.Notes.ToList();
        if (!status.HasEnded)
        {
            notes.Add($"incomplete: crawl {status.Id} has not ended (--follow waits for its end)");
        }
        else if (status.State != CrawlState.Done)
        {
            notes.Add($"incomplete: crawl {status.Id} {(status.State == CrawlState.Failed ? "has failed" : "was cancelled")}");
        }

        notes.ForEach(static note => Console.Error.WriteLine($"ww: {note}"));
        return _files.IsComplete(status) ? ExitCode.Success : ExitCode.Incomplete;
    }

    public void Dispose() => _files.Dispose();
}
