using System.CommandLine;
using System.Text;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.Export;
using Wetware.Client;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Host.Platform.Settings;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary><c>ww results</c>: prints or exports the results of a crawl, or prints the list of crawls.</summary>
internal sealed class ResultsCommand
{
    private readonly Argument<ulong?> _crawl = new("crawl")
    {
        Description = "The number of a crawl. [default: list all crawls]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _format = new("--format")
    {
        Description = "The format. warc needs a crawl that was started with --archive. [default: text; jsonl with --json or --output]",
        HelpName = "text|jsonl|csv|warc",
    };
    private readonly Option<string?> _output = new("--output")
    {
        Description = "Write numbered files to this folder, for warc with CDXJ indexes. The same command continues where it stopped.",
        HelpName = "folder",
    };
    private readonly Option<string?> _rotate = new("--rotate")
    {
        Description = "With --output, start a new file at this size. [default: 1GiB]",
        HelpName = "size",
    };
    private readonly Option<bool> _follow = new("--follow", "--watch") { Description = "Wait for new results until the crawl has ended." };
    private readonly Option<ulong> _from = new("--from")
    {
        Description = "Start at this offset, as printed by --json.",
        HelpName = "offset",
    };
    private readonly Option<bool> _items = new("--items")
    {
        Description =
            "Print the extracted items instead of a line for each URL, and fail if some are missing. CSV does so for every crawl with fields.",
    };
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly CsvOption _csv = new();
    private readonly ResultFilter _filter = new();
    private readonly LossFlags _losses = new();

    public static Command Create()
    {
        var self = new ResultsCommand();
        var command = new Command("results", "Print or export the results of a crawl, or list the crawls.") { self._crawl };
        Array.ForEach([.. self.ExportOptions, self._from, self._json], command.Options.Add);
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                if (parsed.GetValue(self._crawl) is { } id)
                {
                    return await self.ExportAsync(id, parsed, connect.Read(parsed), cancellationToken);
                }

                await self.ListAsync(parsed, connect.Read(parsed), cancellationToken);
                return ExitCode.Success;
            }
        );
        return command;
    }

    private Option[] ExportOptions => [_format, _csv, _output, _rotate, _follow, _items, .. _filter.Options, .. _losses.Options];

    private async Task ListAsync(ParseResult parsed, Connector connector, CancellationToken cancellationToken)
    {
        if (Array.Find(ExportOptions, option => parsed.GetResult(option) is { Implicit: false }) is { } given)
        {
            throw new WetwareOptionsException($"{given.Name} needs the number of a crawl. 'ww results' lists them.");
        }

        await using var client = await connector.ConnectAsync(cancellationToken);
        foreach (var status in await RequestTimeout.WithinAsync(connector.Timeout, client.Session.Crawls.ListAsync, cancellationToken))
        {
            Console.WriteLine(
                parsed.GetValue(_json)
                    ? JsonSerializer.Serialize(
                        new
                        {
                            crawl = status.Id,
                            state = status.State.ToString(),
                            seeds = status.Seeds,
                            found = status.Found,
                            results = status.Results,
                        }
                    )
                    : CrawlText.Line(status)
            );
        }
    }

    private async Task<int> ExportAsync(ulong id, ParseResult parsed, Connector connector, CancellationToken cancellationToken)
    {
        var (format, fileBytes, matches, folder) = (FormatOf(parsed), FileBytesOf(parsed), _filter.Read(parsed), parsed.GetValue(_output));
        var (csv, loss, accepted) = (_csv.Read(parsed, format), _losses.ReadLoss(parsed), _losses.ReadStatuses(parsed));
        await using var client = await connector.ConnectAsync(cancellationToken);
        var status = await RequestTimeout.WithinAsync(
            connector.Timeout,
            stop => FindAsync(client.Session.Crawls, id, format, stop),
            cancellationToken
        );
        var isItems = parsed.GetResult(_items) is { Implicit: false }
            ? parsed.GetValue(_items)
            : format == ResultFormat.Csv && status.Fields.Count > 0;
        if (!isItems)
        {
            _losses.RefuseAny(parsed, "--items");
        }

        // A line for each URL shows the failed ones. Items do not, so the exit code must.
        using var verdict = isItems ? new CrawlVerdict(status, loss, accepted) : null;
        var lines = new ResultWriter(format, csv, status.Fields, isItems);
        using IResultSink sink = folder is null
            ? new StreamSink(Header(null))
            : new FolderSink(
                Path.Combine(folder, $"crawl-{id}"),
                format,
                string.Concat(status.Seeds.Take(1))
                    + _filter.Describe(parsed)
                    + (isItems ? " --items" : "")
                    + (csv == CsvMode.Safe ? "" : $" --csv {csv}"),
                fileBytes,
                Header,
                client.Incarnation
            );
        var count = 0L;
        var from = Math.Max(sink.Next, parsed.GetValue(_from));
        if (verdict is not null && from > 0)
        {
            await verdict.ReadAsync(connector, client, from, cancellationToken);
        }

        var follower = new ResultsFollower(connector, id, from)
        {
            Idle = parsed.GetValue(_follow) ? sink.Flush : null,
            Resumption = folder is null ? Resumption.FromOffset : Resumption.SameCommand,
        };
        try
        {
            await (
                format == ResultFormat.Warc
                    ? follower.RunAsync<ArchivedResponse>(client, crawls => crawls.ArchiveAsync, TakeResponse, cancellationToken)
                    : follower.RunAsync<PageItem>(client, crawls => crawls.ResultsAsync, TakeItem, cancellationToken)
            );
        }
        finally
        {
            sink.Finish();
        }

        await Console.Error.WriteAsync(
            folder is null ? "" : $"added {count} {(format == ResultFormat.Warc ? "responses" : "results")} to {folder}\n",
            CancellationToken.None
        );
        return verdict?.Report(follower.Status ?? status) ?? ExitCode.Success;

        byte[] Header(string? file) =>
            format == ResultFormat.Warc ? Warc.Info($"crawl-{id}", file, TimeProvider.System.GetUtcNow())
            : format == ResultFormat.Csv && (file is not null || parsed.GetValue(_from) == 0) ? Encoding.UTF8.GetBytes(lines.Header)
            : [];

        void TakeResponse(ulong offset, ArchivedResponse response)
        {
            if (matches(response.Url, response.Status, response.FetchedAt))
            {
                sink.Write(offset, response.Records.Span, response);
                count++;
            }
        }

        void TakeItem(ulong offset, PageItem item)
        {
            verdict?.Take(item);
            if (matches(item.Url, item.Status, item.FetchedAt))
            {
                sink.Write(offset, Encoding.UTF8.GetBytes(lines.Of(offset, item)));
                count++;
            }
        }
    }

    /// <summary>
    /// Returns the status of a crawl. It fails before anything is written if the crawl or its archive is missing.
    /// </summary>
    private static async Task<CrawlStatus> FindAsync(CrawlClient crawls, ulong id, ResultFormat format, CancellationToken cancellationToken)
    {
        if (format == ResultFormat.Warc)
        {
            await crawls.ArchiveAsync(id, long.MaxValue, cancellationToken).AnyAsync(cancellationToken);
        }

        return await crawls.StatusAsync(id, cancellationToken);
    }

    private ResultFormat FormatOf(ParseResult parsed) =>
        parsed.GetValue(_format)?.ToLowerInvariant() switch
        {
            null when parsed.GetValue(_csv) is not null && !parsed.GetValue(_json) => ResultFormat.Csv,
            null => parsed.GetValue(_json) || parsed.GetValue(_items) || parsed.GetValue(_output) is not null
                ? ResultFormat.Jsonl
                : ResultFormat.Text,
            "jsonl" => ResultFormat.Jsonl,
            _ when parsed.GetValue(_json) => throw new WetwareOptionsException("--json means --format jsonl; give only one of them."),
            "text" or "warc" when parsed.GetValue(_items) => throw new WetwareOptionsException("--items needs the format jsonl or csv."),
            "text" => ResultFormat.Text,
            "csv" => ResultFormat.Csv,
            "warc" when Console.IsOutputRedirected || parsed.GetValue(_output) is not null => ResultFormat.Warc,
            "warc" => throw new WetwareOptionsException("warc is binary; redirect it to a file, or name a folder with --output."),
            var other => throw new WetwareOptionsException($"--format must be text, jsonl, csv or warc, not '{other}'."),
        };

    private long FileBytesOf(ParseResult parsed) =>
        parsed.GetValue(_rotate) is not { } text ? 1L << 30
        : parsed.GetValue(_output) is null ? throw new WetwareOptionsException("--rotate needs --output.")
        : SettingText.Parse(typeof(long), text) is long and > 0 and var size ? size
        : throw new WetwareOptionsException($"--rotate must be a size such as 100MiB, not '{text}'.");
}
