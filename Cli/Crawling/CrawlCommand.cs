using System.CommandLine;
using System.Text.Json;
using Wetware.Cli.Configuration;
using Wetware.Cli.Connections;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// <c>ww crawl</c>: starts a crawl on the whole cluster or on a node inside this process, and follows the crawl to its end.
/// </summary>
internal sealed class CrawlCommand
{
    private readonly CrawlOptions _what;
    private readonly CrawlSources _sources = new();
    private readonly CrawlOutput _output;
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

    private CrawlCommand(LossFlags losses) => (_what, _output) = (new(losses), new(losses));

    public static Command Create()
    {
        var self = new CrawlCommand(new());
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
        Array.ForEach(self._output.Checks, option => Conflicts.Refuse(command, option, self._sources.Recrawl));
        Array.ForEach(self._output.Checks, option => Conflicts.Refuse(command, option, self._output.MirrorFolder));
        CrawlControls.AddTo(command);
        command.SetAction((parsed, cancellationToken) => self.RunAsync(parsed, connect.Read(parsed), cancellationToken));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Connector connector, CancellationToken cancellationToken)
    {
        // Shut down gracefully when the terminal is closed, so that the temporary files, which contain the site's credentials, are deleted.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var hangup = Hangup.Handle(stop.Cancel);
        var request = _what.Read(parsed, _sources.HasMore(parsed));
        _sources.Check(parsed, request);
        var plan = _output.Read(
            parsed,
            request,
            hasFollow: parsed.GetResult("--follow") is System.CommandLine.Parsing.OptionResult { Implicit: false }
        );
        if (plan.IsRetry && !File.Exists(RetryFile.PathOf(plan.Stem!)))
        {
            var output = plan.File ?? plan.Mirror;
            return Path.Exists(output) && !File.Exists(CrawlFiles.ListOf(plan.Stem!)) && !File.Exists(output + CrawlFiles.Partial)
                ? await NothingToRetryAsync(output).ConfigureAwait(false)
                : throw new WetwareOptionsException($"no finished run has left results to complete {output} from; crawl without --retry");
        }

        using var list = new UrlSpool();
        await list.FillAsync(_sources.ReadListAsync(parsed, stop.Token)).ConfigureAwait(false);
        return await CrawlAsync(parsed, plan, list, connector, stop.Token).ConfigureAwait(false);
    }

    private static async Task<int> NothingToRetryAsync(string file)
    {
        await Console.Error.WriteLineAsync($"ww: no URL is listed as missing from {file}").ConfigureAwait(false);
        return ExitCode.Success;
    }

    private async Task<int> CrawlAsync(
        ParseResult parsed,
        CrawlOutput.Plan plan,
        UrlSpool list,
        Connector connector,
        CancellationToken stop
    )
    {
        // A node resumes its crawls as soon as it starts, so make every check that can refuse the command before starting one.
        var (data, inputs) = (parsed.GetValue(_data), new CrawlInputs(parsed, _incidental, plan.Request, list.Digest));
        var marker = data is null ? null : new ResumeMarker(data);
        var unfinished = marker?.FindUnfinished(inputs);
        using var files = new CrawlFiles(plan);
        await files.OpenAsync(inputs, stop).ConfigureAwait(false);
        var job = new CrawlJob(plan, files, isResumed: unfinished is not null);
        job.Gaps.Add(_sources.LinesSkipped, "bad lines of the list of URLs", "--skip-bad-lines");
        if (plan.IsRetry)
        {
            job.TakeEarlier(take => RetryFile.Read(plan, inputs, take));
        }

        await using var node = await NeedsNodeAsync(parsed, plan, stop).ConfigureAwait(false)
            ? await EmbeddedNode
                .StartAsync(data, unfinished is { } known ? new(known, plan.Request) : null, connector, stop)
                .ConfigureAwait(false)
            : null;
        connector = node?.Connector ?? connector;
        await using var client = await connector.ConnectAsync(stop).ConfigureAwait(false);
        var crawls = client.Session.Crawls;
        await (marker?.PrepareAsync(crawls, stop) ?? Task.CompletedTask).ConfigureAwait(false);
        var startTimeout = connector.Timeout;
        if (unfinished is null)
        {
            startTimeout = await CompileWait.BeginAsync(plan.Request, crawls, connector.Timeout, stop).ConfigureAwait(false);
        }

        var id = unfinished
            ?? await (
                plan.IsRetry
                    ? job.StartRetryAsync(crawls, stop)
                    : _sources.StartAsync(
                        parsed,
                        plan.Request,
                        list.Read().ToAsyncEnumerable(),
                        plan.NeedsBodies,
                        crawls,
                        startTimeout,
                        stop
                    )
            ).ConfigureAwait(false);
        if (parsed.GetValue(_detach))
        {
            Console.WriteLine(parsed.GetValue(_json) ? JsonSerializer.Serialize(new { crawl = id }) : $"crawl {id}");
            return ExitCode.Success;
        }

        marker?.Begin(id, inputs);
        await Console.Error.WriteAsync(unfinished is null ? "" : $"resuming crawl {id}\n", CancellationToken.None).ConfigureAwait(false);
        var watch = new CrawlWatch(connector, client, parsed.GetValue(_watch) ? CrawlProgressView.HostsShown : 0, parsed.GetValue(_json))
        {
            Advice = node?.Advice,
            Gaps = job.Gaps,
            Output = files.Output is { IsAtomic: false } ? Console.Error : Console.Out,
        };
        if (parsed.GetValue(_sources.Recrawl) is { } earlier && plan is { HasRows: true, Request.Extract.Names.Count: 0 })
        {
            await watch.ReadAsync<PageItem>(earlier, static all => all.ResultsAsync, files.Earlier.Add, stop).ConfigureAwait(false);
        }

        var code = await job.RunAsync(watch, id, stop).ConfigureAwait(false);
        marker?.Finish();
        return code;
    }

    /// <summary>
    /// Whether the command starts a node of its own. It always does with --data. Otherwise it does if the crawl has an output, no option
    /// names a cluster, and no node listens at the default address. Without an output, the results of a temporary node would be lost.
    /// </summary>
    private async Task<bool> NeedsNodeAsync(ParseResult parsed, CrawlOutput.Plan plan, CancellationToken cancellationToken) =>
        parsed.GetValue(_data) is not null
        || (
            plan.KeepsSomething
            && !Array.Exists(_cluster, option => parsed.GetResult(option) is { Implicit: false })
            && !await EmbeddedNode.FindsNodeAsync(cancellationToken).ConfigureAwait(false)
        );
}
