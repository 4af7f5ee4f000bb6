using System.CommandLine;
using System.Text.Json;
using Wetware.Cli.Configuration;
using Wetware.Cli.Connections;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary><c>ww crawl</c>: starts a crawl on the whole cluster and follows it to its end.</summary>
internal sealed class CrawlCommand
{
    private readonly CrawlOptions _what = new();
    private readonly Option<string?> _list = new("--urls")
    {
        Description = "A file with a start URL in each line; - for standard input.",
        HelpName = "file",
    };
    private readonly Option<ulong?> _recrawl = new("--recrawl")
    {
        Description = "Also visit every URL of this earlier crawl, and fetch only the pages that have changed.",
        HelpName = "crawl",
    };
    private readonly Option<bool> _detach = new("--detach")
    {
        Description = "Print the crawl's number and exit; follow the crawl with 'ww crawl show'.",
    };
    private readonly Option<bool> _watch = new("--watch") { Description = "Show the progress with a line for each host." };
    private readonly Option<bool> _json = SharedOptions.Json();

    public static Command Create()
    {
        var self = new CrawlCommand();
        var command = new Command("crawl", "Crawl sites with every node of the cluster, and manage crawls.")
        {
            Completion.SpecOption,
            self._list,
            self._recrawl,
        };
        self._what.AddTo(command);
        Array.ForEach([self._detach, self._watch, self._json], command.Options.Add);
        var connect = ConnectOptions.AddTo(command);
        CrawlControls.AddTo(command);
        command.SetAction((parsed, cancellationToken) => self.RunAsync(parsed, connect.Read(parsed), cancellationToken));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Connector connector, CancellationToken cancellationToken)
    {
        var id = await StartAsync(parsed, connector, cancellationToken).ConfigureAwait(false);
        var json = parsed.GetValue(_json);
        if (parsed.GetValue(_detach))
        {
            Console.WriteLine(json ? JsonSerializer.Serialize(new { crawl = id }) : $"crawl {id}");
            return ExitCode.Success;
        }

        return await CrawlProgressView
            .RunAsync(connector, id, parsed.GetValue(_watch) ? CrawlProgressView.HostsShown : 0, json, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<ulong> StartAsync(ParseResult parsed, Connector connector, CancellationToken cancellationToken)
    {
        var request = await _what.ReadAsync(parsed, cancellationToken).ConfigureAwait(false);
        var path = parsed.GetValue(_list);
        if (request.Seeds.Count == 0 && path is null && parsed.GetValue(_recrawl) is null)
        {
            throw new WetwareOptionsException("a crawl needs a start URL or --urls. Try 'ww crawl --help'.");
        }

        using var lines = path is null ? TextReader.Null : UrlList.Open(_list, path);
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var crawls = client.Session.Crawls;
        if (parsed.GetValue(_recrawl) is { } earlier)
        {
            // An unchanged page yields no links, so all of them must be among the earlier results.
            if (
                await RequestTimeout.WithinAsync(connector.Timeout, stop => crawls.StatusAsync(earlier, stop), cancellationToken)
                is not { State: CrawlState.Done }
            )
            {
                throw new CommandException($"crawl {earlier} is not done, so a recrawl would miss pages; crawl without --recrawl");
            }

            // They come first, because the first mention of a URL counts. Traps stay out.
            var seeds = RequestTimeout
                .WithinAsync(connector.Timeout, stop => crawls.ResultsAsync(earlier, 0, stop), cancellationToken)
                .Where(result =>
                    CanonicalUrl.TryParse(result.Item.Url, out _) && !result.Item.Error.StartsWith("trap:", StringComparison.Ordinal)
                )
                .Select(result => result.Item.ToSeed())
                .Concat(request.Seeds.Select(url => new CrawlSeed(url)).ToAsyncEnumerable())
                .Concat(UrlList.ReadAsync(lines, path ?? "", cancellationToken));
            return await crawls.StartWithAsync(request with { Seeds = [] }, seeds, cancellationToken);
        }

        var start = path is null
            ? RequestTimeout.WithinAsync(connector.Timeout, stop => crawls.StartAsync(request, stop), cancellationToken)
            : crawls.StartWithAsync(request, UrlList.ReadAsync(lines, path, cancellationToken), cancellationToken);
        return await start.ConfigureAwait(false);
    }
}
