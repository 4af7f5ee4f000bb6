using System.CommandLine;
using Wetware.Cli.Export;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>The options that say what <c>ww crawl</c> makes of its crawl: a file of results, a mirror, or a report of broken links.</summary>
internal sealed class CrawlOutput(LossFlags losses)
{
    private readonly Option<string?> _format = new("--format")
    {
        Description = "The format of --out. [default: by its extension; jsonl for standard output]",
        HelpName = "jsonl|csv|warc",
    };
    private readonly CsvOption _csv = new();
    private readonly RowRuleFlags _rules = new(losses);
    private readonly Option<bool> _retry = new("--retry")
    {
        Description = "Fetch only the URLs that the last run of this command has left without a row, and complete its file.",
    };
    private readonly Option<bool> _fragments = new("--check-fragments")
    {
        Description = "As --check-links, and also check that each #fragment exists.",
    };

    public Option<string?> OutFile { get; } =
        new("--out")
        {
            Description =
                "Write the results or items to this .jsonl, .csv, .warc or .warc.gz file; - for standard output. Without a cluster, the command runs its own node.",
            HelpName = "file",
        };

    public Option<string?> MirrorFolder { get; } =
        new("--mirror")
        {
            Description = "Save the pages and their assets in this folder, with links that work from disk.",
            HelpName = "folder",
        };

    private Option<bool> CheckLinks { get; } =
        new("--check-links")
        {
            Description =
                "Check all links and assets, also those to other sites. Report the broken ones, and exit with 1 if there are any.",
        };

    public Option[] Checks => [CheckLinks, _fragments];

    public Option[] Options => [OutFile, _format, _csv, _retry, .. _rules.Options, MirrorFolder, .. Checks];

    /// <summary>Reads the options, and adds what the output needs to a request.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="request">The request.</param>
    /// <param name="hasFollow">Whether the user has given <c>--follow</c>. If not, a mirror also follows the links to assets.</param>
    /// <exception cref="WetwareOptionsException">The options do not fit together.</exception>
    public Plan Read(ParseResult parsed, CrawlRequest request, bool hasFollow)
    {
        var (path, mirror, format) = (parsed.GetValue(OutFile), parsed.GetValue(MirrorFolder), FormatOf(parsed));
        path = path == "/dev/stdout" ? OutputFile.StandardOutput : path;
        var checks = parsed.GetValue(CheckLinks) || parsed.GetValue(_fragments);
        var (isWarc, hasFields) = (format == ResultFormat.Warc, request.Extract.Names.Count > 0);
        var follow = request.Fetch.Follow | (mirror is not null && !hasFollow ? LinkKinds.Assets : LinkKinds.None);
        request = request with
        {
            CheckLinks = checks,
            PageRequisites = mirror is not null,
            CheckFragments = parsed.GetValue(_fragments),
            Fetch = request.Fetch with { Follow = follow, Archive = request.Fetch.Archive || isWarc || mirror is not null },
        };
        var plan = new Plan(request, path, format, _csv.Read(parsed, format), mirror, parsed.GetValue(_retry));
        var conflict =
            checks && (isWarc || hasFields) ? "--check-links writes only its report, to standard output or a .csv or .jsonl file"
            : isWarc && hasFields ? "a WARC file has no place for extracted fields; write a .csv or .jsonl file"
            : isWarc && path == OutputFile.StandardOutput && !Console.IsOutputRedirected ? "warc is binary; redirect it to a file"
            : mirror is "" ? "--mirror is empty"
            : plan is { IsRetry: true, Stem: null }
                ? "--retry completes a file or a mirror; for standard output or a link check, repeat the command"
            : null;
        return conflict is null
            ? plan with
            {
                Rules = _rules.Read(parsed, plan.IsChecked && !checks, plan.HasRows, request),
            }
            : throw new WetwareOptionsException(conflict);
    }

    private ResultFormat FormatOf(ParseResult parsed) =>
        (parsed.GetValue(OutFile), parsed.GetValue(_format)?.ToLowerInvariant()) switch
        {
            (null, null) => ResultFormat.Text,
            (null or "", not null) => throw new WetwareOptionsException("--format needs --out"),
            (_, "jsonl") => ResultFormat.Jsonl,
            (_, "csv") => ResultFormat.Csv,
            (_, "warc") => ResultFormat.Warc,
            (_, { } other) => throw new WetwareOptionsException($"--format must be jsonl, csv or warc, not '{other}'"),
            (OutputFile.StandardOutput, _) => parsed.GetValue(_csv) is null ? ResultFormat.Jsonl : ResultFormat.Csv,
            ({ } path, _) => Path.GetFileName(path).ToLowerInvariant().Split('.') switch
            {
                [_, .., "jsonl" or "ndjson"] => ResultFormat.Jsonl,
                [_, .., "csv"] => ResultFormat.Csv,
                [_, .., "warc"] or [_, .., "warc", "gz"] => ResultFormat.Warc,
                _ => throw new WetwareOptionsException($"--out must end with .jsonl, .csv, .warc or .warc.gz, not '{path}'"),
            },
        };

    /// <summary>A crawl with its outputs.</summary>
    internal sealed record Plan(CrawlRequest Request, string? File, ResultFormat Format, CsvMode Csv, string? Mirror, bool IsRetry)
    {
        public RowRules Rules { get; init; } = new();

        public bool KeepsSomething => (File ?? Mirror) is not null || Request.CheckLinks;

        /// <summary>Whether losses fail the command. Items that stay in the cluster hide a failed URL as well as those in a file do.</summary>
        public bool IsChecked => KeepsSomething || Request.Extract.Names.Count > 0 || !Request.Rom.IsEmpty;

        /// <summary>The path after which the list of missing URLs and the retry file are named; null if the output has neither.</summary>
        public string? Stem =>
            Request.CheckLinks || File == OutputFile.StandardOutput ? null : File ?? (Mirror is null ? null : Path.Join(Mirror, "mirror"));

        /// <summary>
        /// Whether the output needs the crawl's archived HTTP responses, besides its results. A WARC file and a mirror do.
        /// </summary>
        public bool NeedsResponses => Format == ResultFormat.Warc || Mirror is not null;

        public bool HasRows => Format is ResultFormat.Csv or ResultFormat.Jsonl;

        /// <summary>
        /// Whether the output needs the content and the links of pages that a recrawl finds unchanged. A WARC archive does not: it stores a
        /// revisit record for each unchanged page.
        /// </summary>
        public bool NeedsBodies => Mirror is not null || HasRows;
    }
}
