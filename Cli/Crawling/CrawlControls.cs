using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Crawling;

/// <summary>The subcommands of <c>ww crawl</c>, which list, show and control existing crawls.</summary>
internal static class CrawlControls
{
    public static void AddTo(Command crawl)
    {
        crawl.Add(List());
        crawl.Add(Show());
        crawl.Add(Change("pause", "Stop fetching until the crawl is resumed.", "paused", static crawls => crawls.PauseAsync));
        crawl.Add(Change("resume", "Continue a paused crawl.", "resumed", static crawls => crawls.ResumeAsync));
        crawl.Add(
            Change("cancel", "End a crawl, and free its frontier. Its results remain.", "ended", static crawls => crawls.CancelAsync)
        );
        crawl.Add(Remove());
    }

    private static Command Remove()
    {
        var number = Number();
        var command = new Command("rm", "End a crawl, and remove it with its results.") { number };
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var crawl = parsed.GetValue(number);
            if (await change.ShowIfDryAsync(parsed, limit => client.Session.DryRun.DeleteCrawlAsync(crawl, limit), timeout, stop))
            {
                await RequestTimeout.WithinAsync(timeout, limit => client.Session.Crawls.DeleteAsync(crawl, limit), stop);
                result.Print(parsed, new { crawl, change = "removed" }, $"crawl {crawl} removed");
            }
        });
    }

    private static Argument<ulong> Number() => new("crawl") { Description = "The number of a crawl; 'ww crawl ls' lists them." };

    private static Command List()
    {
        var json = SharedOptions.Json();
        return ConnectOptions.Connected(
            new Command("ls", "List the crawls.") { json },
            async (parsed, client, timeout, cancellationToken) =>
            {
                foreach (
                    var status in await RequestTimeout
                        .WithinAsync(timeout, client.Session.Crawls.ListAsync, cancellationToken)
                        .ConfigureAwait(false)
                )
                {
                    Console.WriteLine(parsed.GetValue(json) ? CrawlText.Json(status) : CrawlText.Line(status));
                }
            }
        );
    }

    private static Command Show()
    {
        var (number, json) = (Number(), SharedOptions.Json());
        var watch = new Option<bool>("--watch") { Description = "Follow the crawl to its end, and fail if it has lost items." };
        var hosts = new Option<uint>("--hosts")
        {
            Description = "Hosts to show, those with the most waiting URLs first; at most 1000.",
            HelpName = "count",
            DefaultValueFactory = _ => CrawlProgressView.HostsShown,
        };
        var command = new Command("show", "Show the progress of a crawl, with a line for each host.") { number, watch, hosts, json };
        var losses = new LossFlags();
        Array.ForEach(losses.Options, command.Options.Add);
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var (connector, id, count) = (connect.Read(parsed), parsed.GetValue(number), parsed.GetValue(hosts));
                if (parsed.GetValue(watch))
                {
                    var view = new CrawlProgressView(connector, id, count, parsed.GetValue(json));
                    return await WatchAsync(view, connector, losses.ReadLoss(parsed), losses.ReadStatuses(parsed), cancellationToken);
                }

                losses.RefuseAny(parsed, "--watch");
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                var status = await RequestTimeout
                    .WithinAsync(connector.Timeout, stop => client.Session.Crawls.ShowAsync(id, count, stop), cancellationToken)
                    .ConfigureAwait(false);
                var gaps = status.HasEnded ? new CrawlGaps() : null;
                await (
                    gaps?.CompleteAsync(client.Session.Crawls, status, connector.Timeout, cancellationToken) ?? Task.CompletedTask
                ).ConfigureAwait(false);
                Console.WriteLine(
                    parsed.GetValue(json) ? CrawlText.Json(status, gaps) : string.Join('\n', CrawlText.Describe(status, gaps))
                );
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static async Task<int> WatchAsync(
        CrawlProgressView view,
        Connector connector,
        Allowance loss,
        ushort[] accepted,
        CancellationToken stop
    )
    {
        var status = await view.FollowAsync(stop);
        var code = await view.SummarizeAsync(status, stop);
        if (code != ExitCode.Success || !CrawlVerdict.HasItems(status))
        {
            return code;
        }

        using var verdict = new CrawlVerdict(status, loss, accepted);
        await using var client = await connector.ConnectAsync(stop);
        await verdict.ReadAsync(connector, client, ulong.MaxValue, stop);
        return verdict.Report(status);
    }

    private static Command Change(
        string name,
        string description,
        string done,
        Func<CrawlClient, Func<ulong, CancellationToken, Task>> verb
    )
    {
        var number = Number();
        var command = new Command(name, description) { number };
        var result = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var crawl = parsed.GetValue(number);
            await RequestTimeout.WithinAsync(timeout, limit => verb(client.Session.Crawls)(crawl, limit), stop).ConfigureAwait(false);
            result.Print(parsed, new { crawl, change = done }, $"crawl {crawl} {done}");
        });
    }
}
