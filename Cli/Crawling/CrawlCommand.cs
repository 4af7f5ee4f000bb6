using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Wetware.Cli.Configuration;
using Wetware.Cli.Connections;
using Wetware.Cli.Export;
using Wetware.Cli.Parsing;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary><c>ww crawl</c>: starts a crawl on the whole cluster or on a node of its own, and follows it to its end.</summary>
internal sealed class CrawlCommand
{
    private readonly CrawlOptions _what = new();
    private readonly CrawlSources _sources = new();
    private readonly CrawlOutput _output = new();
    private readonly Option<string?> _data = new("--data")
    {
        Description = "Run a node for this crawl, with its data in this folder. After an interruption, the same command resumes.",
        HelpName = "folder",
    };
    private readonly Option<bool> _detach = new("--detach")
    {
        Description = "Print the crawl's number and exit; follow the crawl with 'ww crawl show'.",
    };
    private readonly Option<bool> _watch = new("--watch") { Description = "Show the progress with a line for each host." };
    private readonly Option<bool> _json = SharedOptions.Json();

    /// <summary>The options that name a cluster.</summary>
    private Option[] _cluster = [];

    /// <summary>The options that do not change what is crawled.</summary>
    private Option[] _incidental = [];

    public static Command Create()
    {
        var self = new CrawlCommand();
        var command = new Command("crawl", "Crawl sites into a file or with every node of the cluster, and manage crawls.")
        {
            Completion.SpecOption,
        };
        Array.ForEach([.. self._output.Options, self._data, .. self._sources.Options], command.Options.Add);
        self._what.AddTo(command);
        Array.ForEach([self._detach, self._watch, self._json], command.Options.Add);
        var connect = ConnectOptions.AddTo(command);
        self._cluster = [.. connect.All.Where(static option => option.Name is "--join" or "--discover" or "--context")];
        self._incidental =
        [
            .. connect.All,
            Completion.SpecOption,
            self._output.OutFile,
            self._output.MirrorFolder,
            self._data,
            self._watch,
            self._json,
        ];
        Array.ForEach([.. self._output.Options, self._data], option => Conflicts.Refuse(command, option, self._detach));
        Array.ForEach(self._cluster, option => Conflicts.Refuse(command, option, self._data));
        Conflicts.Refuse(command, self._watch, self._detach);
        Conflicts.Refuse(command, self._output.CheckLinks, self._sources.Recrawl);
        Conflicts.Refuse(command, self._output.CheckLinks, self._output.MirrorFolder);
        CrawlControls.AddTo(command);
        command.SetAction((parsed, cancellationToken) => self.RunAsync(parsed, connect.Read(parsed), cancellationToken));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Connector connector, CancellationToken cancellationToken)
    {
        var request = _what.Read(parsed, _sources.HasMore(parsed));
        _sources.Check(parsed, request);
        request = _output.Prepare(
            parsed,
            request,
            hasFollow: parsed.GetResult("--follow") is System.CommandLine.Parsing.OptionResult { Implicit: false }
        );
        await using var node = await NeedsNodeAsync(parsed, cancellationToken).ConfigureAwait(false)
            ? await EmbeddedNode.StartAsync(parsed.GetValue(_data), connector, cancellationToken).ConfigureAwait(false)
            : null;
        connector = node?.Connector ?? connector;
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var (fingerprint, json) = (FingerprintOf(parsed, request), parsed.GetValue(_json));
        var unfinished = node?.FindUnfinished(fingerprint);
        if (node is not null && unfinished is null)
        {
            await node.PrepareAsync(client.Session.Crawls, cancellationToken).ConfigureAwait(false);
        }

        var id = unfinished
            ?? await _sources
                .StartAsync(parsed, request, client.Session.Crawls, connector.Timeout, cancellationToken)
                .ConfigureAwait(false);
        if (parsed.GetValue(_detach))
        {
            Console.WriteLine(json ? JsonSerializer.Serialize(new { crawl = id }) : $"crawl {id}");
            return ExitCode.Success;
        }

        node?.Begin(id, fingerprint);
        await Console.Error.WriteAsync(unfinished is null ? "" : $"resuming crawl {id}\n").ConfigureAwait(false);
        var view = new CrawlProgressView(connector, id, parsed.GetValue(_watch) ? CrawlProgressView.HostsShown : 0, json)
        {
            Advice = node?.Advice,
        };
        view.Gaps.Add(_sources.LinesSkipped, "bad lines of the list of URLs", "--skip-bad-lines");
        var job = new CrawlOutput.Job(parsed, connector, client, id, request, view.Gaps);
        var status = await FollowAsync(view, job, cancellationToken).ConfigureAwait(false);
        node?.Finish();
        job.Report.ForEach(target => Console.Write(LinkReport.Format(json ? ResultFormat.Jsonl : ResultFormat.Text, target)));
        var code = await view.SummarizeAsync(status, cancellationToken).ConfigureAwait(false);
        return job.Report.Count > 0
            ? throw new CommandException($"{job.Report.Count} broken {(job.Report.Count == 1 ? "link" : "links")}")
            : code;
    }

    /// <summary>Shows the progress while the output is written. If one of them fails, the other stops.</summary>
    private async Task<CrawlStatus> FollowAsync(CrawlProgressView view, CrawlOutput.Job job, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (following, writing) = (view.FollowAsync(stop.Token), _output.WriteAsync(job, stop.Token));
        var first = await Task.WhenAny(following, writing).ConfigureAwait(false);
        await (first.IsCompletedSuccessfully ? Task.CompletedTask : stop.CancelAsync()).ConfigureAwait(false);
        await Task.WhenAll(following, writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
        await writing.ConfigureAwait(false);
        return await following.ConfigureAwait(false);
    }

    /// <summary>A node that ends with the command is of use only if the command keeps something.</summary>
    private async Task<bool> NeedsNodeAsync(ParseResult parsed, CancellationToken cancellationToken) =>
        parsed.GetValue(_data) is not null
        || (
            _output.IsWanted(parsed)
            && !Array.Exists(_cluster, option => parsed.GetResult(option) is { Implicit: false })
            && !await EmbeddedNode.FindsNodeAsync(cancellationToken).ConfigureAwait(false)
        );

    /// <summary>Differs between commands that ask for different crawls.</summary>
    private string FingerprintOf(ParseResult parsed, CrawlRequest request)
    {
        var given =
            from option in parsed.CommandResult.Command.Options.Except(_incidental)
            let result = parsed.GetResult(option)
            where result is { Implicit: false }
            select $"{option.Name}={string.Join('\n', result.Tokens.Select(static token => token.Value))}";
        var text = string.Join('\0', request.Seeds.Concat(given).Append($"{request.Fetch.Archive} {request.Fetch.Follow}"));
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }
}
