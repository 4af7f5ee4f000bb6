using System.IO.Compression;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Export;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Manages the files of a crawl: the file of <c>--out</c>, the list of URLs that are missing from it, and the data for <c>--retry</c>.
/// Invariant: the file of <c>--out</c> is written only by a run that has finished and passed the checks of its RowAudit.
/// </summary>
internal sealed class CrawlFiles(CrawlOutput.Plan plan) : IDisposable
{
    public const string Partial = ".partial";
    private readonly ResultWriter _rows = new(plan.Format, plan.Csv, plan.Request.Extract.Names, plan.Request.Extract.Names.Count > 0);
    private OutputFile? _list;
    private RetryFile? _retry;
    private ulong _results;
    private ulong _missing;
    private bool _isWorthRetry;
    private bool _hasResponses;
    private bool _isUncompared;

    public OutputFile? Output { get; private set; }

    /// <summary>
    /// The rows of the file that the output would replace; null if there is no such file, or if it cannot be read as CSV or JSON Lines
    /// rows.
    /// </summary>
    public EarlierRows? Replaced { get; private set; }

    /// <summary>The pages of the archive or mirror that the output would replace; null if there is none.</summary>
    public EarlierBodies? ReplacedBodies { get; private set; }

    /// <summary>The checks of whether the output is complete. Use it only after <see cref="OpenAsync"/>.</summary>
    public RowAudit Audit => field ??= new(plan, Replaced, ReplacedBodies);

    public EarlierPages Earlier { get; } = new();

    public static string ListOf(string output) => output + ".missing";

    /// <summary>
    /// Opens the outputs, and reads the earlier ones for comparison. Call it before anything is fetched, so that an output that cannot be
    /// written fails the command early.
    /// </summary>
    public async Task OpenAsync(CrawlInputs inputs, CancellationToken stop)
    {
        if (plan.Mirror is not null)
        {
            Directory.CreateDirectory(plan.Mirror);
        }

        Output = plan.File is null ? null : new OutputFile(plan.File);
        Output?.Write(
            !plan.Request.CheckLinks ? _rows.Header
            : plan.Format == ResultFormat.Csv ? CsvText.Header(LinkReport.Columns, plan.Csv)
            : ""
        );
        if (Output is { IsAtomic: true } && !plan.Request.CheckLinks && new FileInfo(Output.Target) is { Exists: true, Length: > 0 })
        {
            Replaced = plan.HasRows ? EarlierRows.Read(Output.Target, plan.Format, plan.Request.Extract.Names) : null;
            ReplacedBodies = plan.HasRows ? null : await EarlierBodies.ReadArchiveAsync(Output.Target, stop).ConfigureAwait(false);
            _isUncompared = Replaced is null && ReplacedBodies is null;
        }

        ReplacedBodies ??= plan.Mirror is null ? null : EarlierBodies.OfMirror(plan.Mirror);

        if (Output is not { IsAtomic: false } && plan.Stem is { } stem)
        {
            _list = new OutputFile(ListOf(stem), model: stem);
            _list.Write(CsvText.Row(["url", "status", "kind", "reason", "referrer"]));
            _retry = new RetryFile(plan, inputs);
        }
    }

    /// <summary>
    /// Writes and audits the final result of a URL. <c>isLoginLost</c> says that a <see cref="LoginCheck"/> attributes its failure to a
    /// lost login.
    /// </summary>
    public void Take(PageItem item, bool isLoginLost)
    {
        Output?.Write(plan.Format == ResultFormat.Warc ? "" : _rows.Of(_results++, Earlier.Mark(item)));
        _retry?.Add(item);
        List(Audit.Take(item, isLoginLost));
    }

    /// <summary>Completes the audit, after all results.</summary>
    public void Finish(CrawlStatus status)
    {
        Audit.Finish().ForEach(List);
        if (plan.Request is { PagesMax: CrawlOptions.PagesByDefault, HostPagesMax: 0 })
        {
            Audit.AddLoss(status.OverBudget, "links are over the default limit of pages (--pages)");
        }

        _hasResponses = Audit.Lost > 0 || Audit.Faults.Count > 0;
    }

    /// <summary>Whether the run may replace what an earlier one has written. Needs <see cref="Finish"/> first.</summary>
    public bool IsComplete(CrawlStatus status) => status.State == CrawlState.Done && Audit.IsPassed;

    /// <summary>
    /// Writes an archived response. Call it after all results. The response is also saved for a retry only if URLs were lost or a check
    /// failed, because saving it doubles the disk space. A 404 does not count as a lost URL.
    /// </summary>
    public void Take(ArchivedResponse response)
    {
        if (plan.Format == ResultFormat.Warc)
        {
            TakeRecords(response.Records);
        }

        if (_hasResponses)
        {
            _retry?.Add(response);
        }
    }

    /// <summary>
    /// Writes WARC records, given as gzip members, to the output. They are decompressed if the file's name ends in ".warc".
    /// </summary>
    public void TakeRecords(ReadOnlyMemory<byte> members)
    {
        if (plan.File!.EndsWith(".warc", StringComparison.OrdinalIgnoreCase))
        {
            using var records = new GZipStream(new ReadOnlyMemoryStream(members), CompressionMode.Decompress);
            records.CopyTo(Output!.Stream);
        }
        else
        {
            Output!.Write(members.Span);
        }
    }

    /// <summary>Renames the temporary files to their final names, and returns the notes to print about them.</summary>
    /// <param name="status">The crawl, which has ended.</param>
    /// <param name="isBrokenOff">Whether the crawl has dropped URLs without a result, which a retry could not find.</param>
    public List<string> Commit(CrawlStatus status, bool isBrokenOff)
    {
        var isComplete = IsComplete(status);
        var isPartial = !isComplete && Output is { IsAtomic: true };
        var canRetry = _retry is not null && (plan.NeedsResponses ? _hasResponses : _missing > 0 || !Audit.IsPassed) && !isBrokenOff;
        if (_list is not null)
        {
            File.Delete(RetryFile.PathOf(plan.Stem!));
        }

        if (Output is { IsAtomic: true })
        {
            File.Delete(Output.Target + Partial);
        }

        if (isComplete || status.Pages > 0)
        {
            Output?.Commit(isPartial ? Partial : "");
        }

        if (Output is { IsAtomic: true } && isComplete)
        {
            File.Delete(IndexPages.PathOf(Output.Target));
            if (plan.Request.Extract.Names.Count > 0)
            {
                Audit.Indexes.Write(Output.Target);
            }
        }

        var notes = new List<string>();
        if (canRetry)
        {
            _retry!.Commit();
        }

        if (_list is not null && _missing > 0)
        {
            _list.Commit();
            notes.Add(
                $"{ListOf(plan.Stem!)} lists {RowAudit.Urls(_missing)} without a {(plan.Request.Extract.Names.Count > 0 ? "row or a value" : "page")}{(canRetry && _isWorthRetry ? "; to fetch only those, add --retry to this command" : "")}"
            );
        }
        else if (_list is not null)
        {
            File.Delete(ListOf(plan.Stem!));
        }

        notes.AddRange(
            _isUncompared ? [$"the earlier {plan.File} is not from such a crawl, or is damaged, so this run was not compared with it"] : []
        );
        notes.AddRange(status.Pages > 0 || Audit.Lost > 0 ? Audit.Notes : []);
        if (isPartial && File.Exists(Output!.Target))
        {
            notes.Add($"{plan.File} is unchanged{(status.Pages > 0 ? $"; this run is in {Output.Target}{Partial}" : "")}");
        }
        else if (isPartial && status.Pages > 0)
        {
            notes.Add($"{plan.File} is not written; this run is in {Output!.Target}{Partial}");
        }

        return notes;
    }

    public void Dispose()
    {
        using (Output)
        using (_list)
        {
            _retry?.Dispose();
        }
    }

    private void List(MissingUrl? entry)
    {
        if (entry is null || !(plan.KeepsSomething || entry.IsLost))
        {
            return;
        }

        _missing++;
        _isWorthRetry |= entry.Kind is not (MissingKind.Skipped or MissingKind.Empty);
        if (_list is null)
        {
            // On a terminal, erase the progress line first.
            Console.Error.WriteLine(
                $"{(Console.IsErrorRedirected ? "" : TerminalWriter.Own("\r\e[K"))}ww: missing {entry.Url}: {Printable.Of(entry.Reason)}"
            );
        }
        else
        {
            _list.Write(
                CsvText.Row([entry.Url, $"{entry.Status}", entry.Kind.ToString().ToLowerInvariant(), entry.Reason, entry.Referrer])
            );
        }
    }
}
