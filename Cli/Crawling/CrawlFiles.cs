using System.IO.Compression;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Export;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The file of <c>--out</c>, the list of the URLs that it lacks, and what a retry needs.
/// Invariant: only a run that has ended without losing a page replaces an earlier output.
/// </summary>
internal sealed class CrawlFiles(CrawlOutput.Plan plan) : IDisposable
{
    private const string Partial = ".partial";
    private readonly ResultWriter _rows = new(plan.Format, plan.Csv, plan.Request.Extract.Names, plan.Request.Extract.Names.Count > 0);
    private OutputFile? _list;
    private RetryFile? _retry;
    private ulong _results;
    private ulong _missing;
    private bool _isWorthRetry;
    private ulong _lostToOutages;
    private ulong _lostToLogin;

    public OutputFile? Output { get; private set; }

    public MissingRows Missing { get; } = new(plan.Request);

    public EarlierPages Earlier { get; } = new();

    public bool HasLostPages => _lostToOutages + _lostToLogin > 0;

    public static string ListOf(string output) => output + ".missing";

    /// <summary>Fails before anything is fetched if an output cannot be written.</summary>
    public void Open(CrawlInputs inputs)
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
        if (Output is not { IsAtomic: false } && plan.Stem is { } stem)
        {
            _list = new OutputFile(ListOf(stem), model: stem);
            _list.Write(CsvText.Row(["url", "status", "kind", "reason", "referrer"]));
            _retry = new RetryFile(plan, inputs);
        }
    }

    /// <summary>Takes the final result of a URL, and whether a <see cref="LoginCheck"/> blames the login for it.</summary>
    public void Take(PageItem item, bool isLoginLost)
    {
        Output?.Write(plan.Format == ResultFormat.Warc ? "" : _rows.Of(_results++, Earlier.Mark(item)));
        _retry?.Add(item);
        if (Missing.Judge(item) is not { } entry)
        {
            return;
        }

        entry = isLoginLost ? entry with { Kind = MissingRows.Kind.Login } : entry;
        _missing++;
        _isWorthRetry |= entry.Kind != MissingRows.Kind.Skipped;
        _lostToOutages += entry.Kind == MissingRows.Kind.Outage ? 1u : 0;
        _lostToLogin += entry.Kind == MissingRows.Kind.Login ? 1u : 0;
        if (_list is null)
        {
            // On a terminal, it takes the place of the progress.
            Console.Error.WriteLine($"{(Console.IsErrorRedirected ? "" : "\r\e[K")}ww: missing {item.Url}: {Printable.Of(entry.Reason)}");
        }
        else
        {
            _list.Write(CsvText.Row([item.Url, $"{item.Status}", entry.Kind.ToString().ToLowerInvariant(), entry.Reason, item.Referrer]));
        }
    }

    /// <summary>Takes a response, after all results. A copy for a retry doubles the space, which a mere 404 is not worth.</summary>
    public void Take(ArchivedResponse response)
    {
        if (plan.Format == ResultFormat.Warc)
        {
            TakeRecords(response.Records);
        }

        if (HasLostPages)
        {
            _retry?.Add(response);
        }
    }

    /// <summary>Takes WARC records as gzip members.</summary>
    public void TakeRecords(ReadOnlyMemory<byte> members)
    {
        if (plan.File!.EndsWith(".warc", StringComparison.OrdinalIgnoreCase))
        {
            using var records = new GZipStream(new MemoryStream(members.ToArray()), CompressionMode.Decompress);
            records.CopyTo(Output!.Stream);
        }
        else
        {
            Output!.Write(members.Span);
        }
    }

    /// <summary>Gives the files their names, and returns what the user must know about them.</summary>
    /// <param name="status">The crawl, which has ended.</param>
    /// <param name="isBrokenOff">Whether it has dropped URLs without a result, which no retry would find.</param>
    public List<string> Commit(CrawlStatus status, bool isBrokenOff)
    {
        var isComplete = status.State == CrawlState.Done && !HasLostPages;
        var keepsEarlier = !isComplete && Output is { IsAtomic: true } && File.Exists(Output.Target);
        var canRetry = _retry is not null && (plan.NeedsResponses ? HasLostPages : _missing > 0) && !isBrokenOff;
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
            Output?.Commit(keepsEarlier ? Partial : "");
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
                $"{ListOf(plan.Stem!)} lists {Urls(_missing)} without a {(plan.Request.Extract.Names.Count > 0 ? "row" : "page")}{(canRetry && _isWorthRetry ? "; to fetch only those, add --retry to this command" : "")}"
            );
        }
        else if (_list is not null)
        {
            File.Delete(ListOf(plan.Stem!));
        }

        notes.AddRange(_lostToOutages > 0 ? [$"incomplete: lost {Urls(_lostToOutages)} to outages (--host-wait, --accept-status)"] : []);
        notes.AddRange(
            _lostToLogin > 0
                ?
                [
                    $"incomplete: lost {Urls(_lostToLogin)}, because the site did not accept the login; sign in again (--accept-status, if they are forbidden)",
                ]
                : []
        );
        notes.AddRange(
            keepsEarlier ? [$"{plan.File} is unchanged{(status.Pages > 0 ? $"; this run is in {Output!.Target}{Partial}" : "")}"] : []
        );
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

    private static string Urls(ulong count) => count == 1 ? "1 URL" : $"{count} URLs";
}
