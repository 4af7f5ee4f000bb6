using Wetware.Cli.Export;
using Wetware.Client;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Writes the outputs of a crawl. URLs that an earlier run failed to get are fetched by an additional crawl, so that a resume or a retry
/// gives the rows of a fresh run.
/// </summary>
internal sealed class CrawlJob(CrawlOutput.Plan plan, CrawlFiles files, bool isResumed)
{
    private readonly ulong _began = (ulong)TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly RetrySet? _retries = isResumed || plan.IsRetry ? new() : null;
    private readonly Mirror? _mirror = plan.Mirror is null ? null : new(plan.Mirror, plan.Request.Fetch.Normalize);
    private readonly LinkReport? _report = plan.Request.CheckLinks ? new(plan.Request) : null;
    private readonly LoginCheck _login = new(plan.Request);
    private readonly Dictionary<PageOutcome, ulong> _outcomes = [];

    public CrawlGaps Gaps { get; } = new();

    /// <summary>
    /// Loads the results of the run that is retried. The results are read twice, because whether a result must be retried can depend on all
    /// the others.
    /// </summary>
    public void TakeEarlier(Action<Action<PageItem>> read)
    {
        var (audit, listed) = (new RowAudit(plan, files.Replaced, files.ReplacedBodies), new HashSet<string>(StringComparer.Ordinal));
        read(item => Note(audit.Take(item, isLoginLost: false)));
        audit.Finish().ForEach(Note);
        listed.UnionWith(audit.Doubted);

        // If the output has failed a completeness check although no URL was lost, any page can be the cause, so all are retried.
        var isAll = audit is { Lost: 0, Faults.Count: > 0 };
        read(item => Take(item, isRetried: isAll || listed.Contains(item.Url)));

        void Note(MissingUrl? entry)
        {
            if (entry is { Kind: not MissingKind.Skipped })
            {
                listed.Add(entry.Url);
            }
        }
    }

    /// <summary>Starts a crawl of the URLs that are to be fetched again.</summary>
    public async Task<ulong> StartRetryAsync(CrawlClient crawls, CancellationToken stop)
    {
        await Console.Error.WriteLineAsync($"URLs to retry: {_retries!.Open.Count}", CancellationToken.None).ConfigureAwait(false);
        return await crawls
            .StartWithAsync(plan.Request with { Seeds = [] }, _retries.Begin(plan.Request).ToAsyncEnumerable(), stop)
            .ConfigureAwait(false);
    }

    /// <summary>Follows a crawl to its end, writes the outputs, and returns the exit code.</summary>
    public async Task<int> RunAsync(CrawlWatch watch, ulong id, CancellationToken stop)
    {
        if (!plan.IsChecked)
        {
            return await watch
                .SummarizeAsync(await watch.FollowAsync(id, take: null, stop).ConfigureAwait(false), stop)
                .ConfigureAwait(false);
        }

        var status = await FollowAsync(watch, id, stop).ConfigureAwait(false);
        ulong[] ids = status.Id == id ? [id] : [id, status.Id];
        var (code, notes) = _report is null
            ? await ExportAsync(watch, status, ids, stop).ConfigureAwait(false)
            : await CheckAsync(watch, status, ids, _report, stop).ConfigureAwait(false);
        notes.ForEach(static note => Console.Error.WriteLine($"ww: {note}"));
        return code;
    }

    /// <summary>
    /// Follows the crawl, and any retry crawl after it, and processes the final result of each URL. The returned status has the number of
    /// the last crawl.
    /// </summary>
    private async Task<CrawlStatus> FollowAsync(CrawlWatch watch, ulong id, CancellationToken stop)
    {
        var status = await watch.FollowAsync(id, item => Take(item, isRetried: WasLostBefore(item)), stop).ConfigureAwait(false);
        if (isResumed && _retries!.Open.Count > 0 && !IsBrokenOff(status))
        {
            var next = await StartRetryAsync(watch.Crawls, stop).ConfigureAwait(false);
            status = await watch.FollowAsync(next, item => Take(item, isRetried: false), stop).ConfigureAwait(false);
        }

        _retries?.Open.ToList().ForEach(Keep);
        return plan.IsRetry || status.Id != id ? Total(status) : status;
    }

    private async Task<(int Code, List<string> Notes)> ExportAsync(
        CrawlWatch watch,
        CrawlStatus status,
        ulong[] ids,
        CancellationToken stop
    )
    {
        var isLoginLost = !IsBrokenOff(status) && await _login.IsLostAsync(watch, stop).ConfigureAwait(false);
        foreach (var item in _login.Denied)
        {
            files.Take(item, isLoginLost);
        }

        files.Finish(status);
        if (plan.NeedsResponses)
        {
            _mirror?.KeepsEarlier = !files.IsComplete(status);
            await WriteArchivesAsync(watch, ids, stop).ConfigureAwait(false);
        }

        var notes = files.Commit(status, IsBrokenOff(status));
        notes.AddRange(_mirror is { Kept: > 0 } ? [$"the files that {plan.Mirror} already had are unchanged"] : []);
        var code = await watch.SummarizeAsync(status, stop).ConfigureAwait(false);
        return (
            !files.Audit.IsPassed && (status.Pages > 0 || files.Audit.Lost > 0) && !IsBrokenOff(status) ? ExitCode.Incomplete : code,
            notes
        );
    }

    private async Task<(int Code, List<string> Notes)> CheckAsync(
        CrawlWatch watch,
        CrawlStatus status,
        ulong[] ids,
        LinkReport report,
        CancellationToken stop
    )
    {
        foreach (var id in ids)
        {
            await watch.ReadAsync<PageItem>(id, crawls => crawls.ResultsAsync, report.TakeLinks, stop).ConfigureAwait(false);
        }

        var broken = report.Targets.ToList();
        broken.ForEach(target => files.Output?.Write(LinkReport.Format(plan.Format, plan.Csv, target)));
        if (!IsBrokenOff(status))
        {
            files.Output?.Commit();
        }

        if (plan.File != OutputFile.StandardOutput)
        {
            broken.ForEach(target =>
                Console.Write(LinkReport.Format(watch.IsJson ? ResultFormat.Jsonl : ResultFormat.Text, plan.Csv, target))
            );
        }

        Gaps.Add(report.Unchecked, "fragments were not checked, because their targets were not read as HTML", "");
        var code = await watch.SummarizeAsync(status, stop).ConfigureAwait(false);
        return broken.Count > 0 ? (ExitCode.Failure, [$"{broken.Count} broken {(broken.Count == 1 ? "link" : "links")}"]) : (code, []);
    }

    /// <summary>
    /// Whether the crawl was cancelled or has lost its list of waiting URLs. The state Failed alone does not tell: a crawl also fails if it
    /// has tried all its URLs without getting a page.
    /// </summary>
    private static bool IsBrokenOff(CrawlStatus status) =>
        status is { State: CrawlState.Cancelled } or { State: CrawlState.Failed, Reason: Host.Services.Crawling.CrawlBook.FrontierLost };

    /// <summary>
    /// Whether a result is a failure from before the resume, which must be fetched again. In a link check, every broken link target counts
    /// as such a failure, because the site might have repaired it since.
    /// </summary>
    private bool WasLostBefore(PageItem item) =>
        isResumed && item.FetchedAt < _began && (_report?.IsBroken(item) ?? (files.Audit.Judge(item) is { IsLost: true }));

    private void Take(PageItem item, bool isRetried)
    {
        if (_retries?.Take(item, isRetried) != false)
        {
            Keep(item);
        }
    }

    private void Keep(PageItem item)
    {
        _outcomes[item.Outcome] = _outcomes.GetValueOrDefault(item.Outcome) + 1;
        Gaps.Take(item);
        if (_report is not null)
        {
            _report.TakeOutcome(item);
            return;
        }

        if (!_login.Holds(item))
        {
            files.Take(item, isLoginLost: false);
        }

        _mirror?.Take(item);
    }

    /// <summary>The status of the last crawl, with counts that cover all crawls of this command.</summary>
    private CrawlStatus Total(CrawlStatus last)
    {
        var pages = _outcomes.GetValueOrDefault(PageOutcome.Page) + _outcomes.GetValueOrDefault(PageOutcome.Unchanged);
        var isDone = pages > 0 && !IsBrokenOff(last);
        return last with
        {
            State = isDone ? CrawlState.Done : last.State,
            Reason = isDone ? "" : last.Reason,
            Found = Gaps.Results,
            Results = Gaps.Results,
            Pages = pages,
            Failed = _outcomes.GetValueOrDefault(PageOutcome.Failed),
            Refused = _outcomes.GetValueOrDefault(PageOutcome.Refused),
        };
    }

    private async Task WriteArchivesAsync(CrawlWatch watch, ulong[] ids, CancellationToken stop)
    {
        if (plan.Format == ResultFormat.Warc)
        {
            files.TakeRecords(Warc.Info($"crawl-{ids[0]}", Path.GetFileName(plan.File), TimeProvider.System.GetUtcNow()));
        }

        foreach (var response in plan.IsRetry ? RetryFile.ReadResponses(plan) : [])
        {
            stop.ThrowIfCancellationRequested();
            await SaveAsync((0, response), stop).ConfigureAwait(false);
            Append(response);
        }

        foreach (var id in ids)
        {
            await watch
                .ReadAsync<ArchivedResponse>(
                    id,
                    crawls =>
                        (crawl, from, token) =>
                            crawls.ArchiveAsync(crawl, from, token).Select<(ulong, ArchivedResponse), (ulong, ArchivedResponse)>(SaveAsync),
                    Append,
                    stop
                )
                .ConfigureAwait(false);
        }

        files.Audit.AddLoss(_mirror?.Unreadable ?? 0, "files of the mirror cannot be decoded");
        Gaps.Add(_mirror?.Incomplete ?? 0, "files are not in the mirror, because they are cut or cannot be decoded", "--max-body");
        Gaps.Add(_mirror?.RemoteAssets ?? 0, "references to styles, scripts and images lead out of the mirror", "--host, --exclude");

        async ValueTask<(ulong, ArchivedResponse)> SaveAsync((ulong, ArchivedResponse Response) one, CancellationToken token)
        {
            if (_mirror is not null && _retries?.IsReplaced(one.Response) != true)
            {
                await _mirror.WriteAsync(one.Response, token).ConfigureAwait(false);
            }

            return one;
        }

        void Append(ArchivedResponse response)
        {
            if (_retries?.IsReplaced(response) != true)
            {
                files.Take(response);
            }
        }
    }
}
