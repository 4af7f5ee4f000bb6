using System.CommandLine;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Cli.Connections;
using Wetware.Cli.Export;
using Wetware.Client;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>What <c>ww crawl</c> makes of its own crawl: a file of results, a mirror, or a report of broken links.</summary>
internal sealed class CrawlOutput
{
    public Option<string?> OutFile { get; } =
        new("--out")
        {
            Description =
                "Write the results or items to this .jsonl, .csv, .warc or .warc.gz file. Without a cluster, the command runs its own node.",
            HelpName = "file",
        };

    public Option<string?> MirrorFolder { get; } =
        new("--mirror") { Description = "Save the pages and their assets as files in this folder.", HelpName = "folder" };

    public Option<bool> CheckLinks { get; } =
        new("--check-links")
        {
            Description =
                "Check all links and assets, also those to other sites. Report the broken ones, and exit with 1 if there are any.",
        };

    public Option[] Options => [OutFile, MirrorFolder, CheckLinks];

    public bool IsWanted(ParseResult parsed) =>
        (parsed.GetValue(OutFile) ?? parsed.GetValue(MirrorFolder)) is not null || parsed.GetValue(CheckLinks);

    /// <summary>Adds what the output needs to a request. It fails before anything is fetched if the output cannot be written.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="request">The request.</param>
    /// <param name="hasFollow">Whether the user has chosen the kinds of links.</param>
    public CrawlRequest Prepare(ParseResult parsed, CrawlRequest request, bool hasFollow)
    {
        var (path, mirror, checks) = (parsed.GetValue(OutFile), parsed.GetValue(MirrorFolder), parsed.GetValue(CheckLinks));
        var isWarc = path is not null && FileSink.FormatOf(path) == ResultFormat.Warc;
        if ((checks && (isWarc || request.Extract.Names.Count > 0)) || (isWarc && request.Extract.Names.Count > 0))
        {
            throw new WetwareOptionsException(
                checks
                    ? "--check-links writes only its report, to standard output or a .csv or .jsonl file"
                    : "a WARC file has no place for extracted fields; write a .csv or .jsonl file"
            );
        }

        FileSink.RequireWritable(path);
        _ = mirror is null
            ? null
            : Directory.CreateDirectory(mirror is "" ? throw new WetwareOptionsException("--mirror is empty") : mirror);
        var follow = request.Fetch.Follow | (mirror is not null && !hasFollow ? LinkKinds.Assets : LinkKinds.None);
        return request with
        {
            CheckLinks = checks,
            Fetch = request.Fetch with { Follow = follow, Archive = request.Fetch.Archive || isWarc || mirror is not null },
        };
    }

    /// <summary>Writes the output while a crawl runs, from its first result on.</summary>
    public async Task WriteAsync(Job job, CancellationToken stop)
    {
        var (path, mirror) = (job.Parsed.GetValue(OutFile), job.Parsed.GetValue(MirrorFolder));
        using var sink = path is null ? null : new FileSink(path);
        if (job.Request.CheckLinks)
        {
            await ReportAsync(job, sink, stop).ConfigureAwait(false);
        }
        else if (sink is { Format: ResultFormat.Warc })
        {
            sink.Write(Warc.Info($"crawl-{job.Id}", Path.GetFileName(path), TimeProvider.System.GetUtcNow()));
            await ReadAsync<ArchivedResponse>(job, crawls => crawls.ArchiveAsync, (_, one) => sink.Write(one.Records), sink.Flush, stop)
                .ConfigureAwait(false);
        }
        else if (sink is not null)
        {
            var lines = new ResultWriter(sink.Format, job.Request.Extract.Names, job.Request.Extract.Names.Count > 0);
            sink.Write(Encoding.UTF8.GetBytes(lines.Header));
            await ReadAsync<PageItem>(job, crawls => crawls.ResultsAsync, Take, sink.Flush, stop).ConfigureAwait(false);

            void Take(ulong offset, PageItem item)
            {
                job.Gaps.Take(item);
                sink.Write(Encoding.UTF8.GetBytes(lines.Of(offset, item)));
            }
        }

        sink?.Flush();
        if (mirror is not null)
        {
            var files = new Mirror(mirror);
            await ReadAsync<ArchivedResponse>(
                    job,
                    crawls => (id, from, token) => SaveAsync(crawls.ArchiveAsync(id, from, token), files, token),
                    static (_, _) => { },
                    static () => { },
                    stop
                )
                .ConfigureAwait(false);
            job.Gaps.Add(files.Incomplete, "files are not in the mirror, because they are cut or cannot be decoded", "--max-body");
        }
    }

    private static async IAsyncEnumerable<(ulong, ArchivedResponse)> SaveAsync(
        IAsyncEnumerable<(ulong, ArchivedResponse Response)> archive,
        Mirror files,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        await foreach (var one in archive.WithCancellation(stop).ConfigureAwait(false))
        {
            await files.WriteAsync(one.Response, stop).ConfigureAwait(false);
            yield return one;
        }
    }

    private static async Task ReportAsync(Job job, FileSink? sink, CancellationToken stop)
    {
        var report = new LinkReport(job.Request.Fetch.Normalize);
        await ReadAsync<PageItem>(job, crawls => crawls.ResultsAsync, Take, static () => { }, stop).ConfigureAwait(false);
        await ReadAsync<PageItem>(job, crawls => crawls.ResultsAsync, (_, item) => report.TakeLinks(item), null, stop)
            .ConfigureAwait(false);
        sink?.Write(Encoding.UTF8.GetBytes(sink.Format == ResultFormat.Csv ? LinkReport.CsvHeader : ""));
        foreach (var target in report.Targets)
        {
            sink?.Write(Encoding.UTF8.GetBytes(LinkReport.Format(sink.Format, target)));
            job.Report.Add(target);
        }

        void Take(ulong _, PageItem item)
        {
            job.Gaps.Take(item);
            report.TakeOutcome(item);
        }
    }

    private static Task ReadAsync<T>(
        Job job,
        Func<CrawlClient, ResultsFollower.Source<T>> source,
        Action<ulong, T> take,
        Action? idle,
        CancellationToken stop
    ) => new ResultsFollower(job.Connector, job.Id, 0) { Idle = idle }.RunAsync(job.Client, source, take, stop);

    /// <summary>A crawl that has begun.</summary>
    internal sealed record Job(
        ParseResult Parsed,
        Connector Connector,
        WetwareClient Client,
        ulong Id,
        CrawlRequest Request,
        CrawlGaps Gaps
    )
    {
        /// <summary>The broken links, which are printed when the progress has left the terminal.</summary>
        public List<LinkReport.Target> Report { get; } = [];
    }
}
