using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Core.Threading;
using Wetware.Host.Health;

namespace Wetware.Cli.Health;

/// <summary>
/// <c>ww health</c>: reports a node's readiness as one line and an exit code, for probes and scripts. For people, it also shows the health
/// of every member.
/// </summary>
internal static class HealthCommand
{
    /// <summary>
    /// The maximum size in bytes of an HTTP response. The health report of a cluster grows with the square of the number of members.
    /// </summary>
    private const int AnswerBytesMax = 16 << 20;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    public static Command Create()
    {
        var url = new Argument<string?>("url")
        {
            Description = "Ask this HTTP port, such as http://127.0.0.1:8823, instead of --join. That needs no key.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var wait = new Option<bool>("--wait") { Description = "Ask again until the node is ready, or --timeout has passed." };
        var cluster = new Option<bool?>("--cluster")
        {
            Description =
                "Also show each member's links, disk and certificate. The default in a terminal and with --json, unless --wait is given.",
        };
        var json = SharedOptions.Json();
        const string Help =
            "Say whether a node is ready, and show the health of its cluster. Exit codes: 0 ready, 1 not ready or refusing writes, 3 cannot connect, 5 no leader.";
        var command = new Command("health", Help) { url, wait, cluster, json };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var connector = connect.Read(parsed);
                var retry = new Retry(s_pause) { Timeout = connector.Timeout };
                while (true)
                {
                    List<string> warnings = [];
                    var (code, text) = await (
                        parsed.GetValue(url) is { } port
                            ? AskAsync(port, connector.Timeout, warnings, stop)
                            : AskAsync(connector, warnings, stop)
                    );
                    var isReady = code == ExitCode.Success;
                    if (isReady || !parsed.GetValue(wait) || !await retry.TryAgainAsync(stop))
                    {
                        // By default, ask all members only for a terminal or JSON. A member that does not answer delays the command by
                        // seconds, which can exceed the timeout of a probe or a script.
                        var isDefault = !parsed.GetValue(wait) && (parsed.GetValue(json) || !Console.IsOutputRedirected);
                        var members =
                            (parsed.GetValue(cluster) ?? isDefault) && code != ExitCode.CannotConnect
                                ? await TryGatherAsync(
                                    parsed.GetValue(url),
                                    connector,
                                    parsed.GetValue(cluster) is null ? [] : warnings,
                                    stop
                                )
                                : null;
                        Print(isReady, text, warnings, members, parsed.GetValue(json));
                        return code;
                    }
                }
            }
        );
        return command;
    }

    private static void Print(bool isReady, string text, List<string> warnings, JsonNode? cluster, bool isJson)
    {
        if (!isJson)
        {
            Console.WriteLine(AnsiColors.Verdict(isReady, Printable.Of(text)));
            warnings.ForEach(static warning => Console.Error.WriteLine($"ww: {Printable.Of(warning)}"));
            foreach (var line in cluster is null ? [] : ClusterTables.Lines(cluster))
            {
                Console.WriteLine(line);
            }

            return;
        }

        var result = new JsonObject { ["ready"] = isReady, ["state"] = text };
        if (warnings.Count > 0)
        {
            result["warnings"] = new JsonArray([.. warnings.Select(static warning => JsonValue.Create(warning))]);
        }

        if (cluster is not null)
        {
            result["cluster"] = cluster;
        }

        Console.WriteLine(result.ToJsonString());
    }

    /// <summary>
    /// Reads the health of all members. Returns null if the node does not provide it, which does not affect the exit code.
    /// </summary>
    private static async Task<JsonNode?> TryGatherAsync(string? url, Connector connector, List<string> warnings, CancellationToken stop)
    {
        try
        {
            if (url is not null)
            {
                using var http = NewHttp(connector.Timeout);
                return JsonNode.Parse(await http.GetStringAsync(new Uri(RootOf(url), "api/health"), stop)) as JsonObject;
            }

            await using var client = await connector.ConnectAsync(stop);
            var members = await RequestTimeout.WithinAsync(connector.Timeout, client.Session.Members.HealthAsync, stop);
            return JsonSerializer.SerializeToNode(HealthDisplay.Of(members), JsonSerializerOptions.Web);
        }
        catch (Exception failure)
            when (failure
                    is (WetwareException and not WetwareOptionsException)
                        or HttpRequestException
                        or SocketException
                        or JsonException
                        or TaskCanceledException { InnerException: TimeoutException }
            )
        {
            warnings.Add($"the node does not show its cluster: {failure.Message}");
            return null;
        }
    }

    private static (int, string) Verdict(HealthState state, string? problem) =>
        state switch
        {
            HealthState.Ready => (ExitCode.Success, "ready"),
            HealthState.RefusingWrites => (ExitCode.Failure, $"refusing writes: {problem}"),
            _ => (state == HealthState.NoLeader ? ExitCode.NoQuorum : ExitCode.Failure, problem ?? "not ready"),
        };

    private static async Task<(int, string)> AskAsync(Connector connector, List<string> warnings, CancellationToken stop)
    {
        try
        {
            await using var client = await connector.ConnectAsync(stop);
            var groups = await RequestTimeout.WithinAsync(connector.Timeout, client.Session.StatusAsync, stop);
            var report = RemoteHealth.Of(groups);
            warnings.AddRange(report.Notices.Select(static one => $"{ConditionText.Reason(one, [])}; {one.Remedy}"));
            return Verdict(report.State, report.Problem);
        }
        catch (ConnectException failure)
        {
            return (ExitCode.CannotConnect, failure.Message);
        }
    }

    private static HttpClient NewHttp(TimeSpan timeout) =>
        new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false })
        {
            Timeout = timeout,
            MaxResponseContentBufferSize = AnswerBytesMax,
        };

    private static Uri RootOf(string url)
    {
        url =
            AddressText.TrySplit(url, out var host, out var port) && port is not null
                ? new UriBuilder("http", host is "" ? "localhost" : host, port.Value).ToString()
                : url;
        if (!Uri.TryCreate(url, UriKind.Absolute, out var root) || root.Scheme is not ("http" or "https"))
        {
            throw new WetwareOptionsException($"'{url}' is not a URL such as http://127.0.0.1:8823; a multiaddr follows --join");
        }

        return root;
    }

    private static async Task<(int, string)> AskAsync(string url, TimeSpan timeout, List<string> warnings, CancellationToken stop)
    {
        var root = RootOf(url);
        url = root.OriginalString;
        using var http = NewHttp(timeout);
        try
        {
            using var response = await http.GetAsync(new Uri(root, "readyz"), stop);
            var body = await response.Content.ReadAsStringAsync(stop);
            var lines = body.Split('\n');
            var isOk = response.StatusCode == HttpStatusCode.OK && lines[0] == "ready";
            if (
                (!isOk && response.StatusCode != HttpStatusCode.ServiceUnavailable)
                || !response.Headers.TryGetValues(HealthReport.Header, out var values)
            )
            {
                return (ExitCode.Failure, $"{url} is not the HTTP port of a node (status {(int)response.StatusCode})");
            }

            // A later release can have a state that this one does not know.
            var state = Enum.TryParse<HealthState>(values.First(), out var sent) ? sent : HealthState.NotReady;
            warnings.AddRange(
                response.Headers.TryGetValues(HealthReport.NoticeHeader, out var kinds)
                    ? kinds.Select(static kind => $"{kind}; see 'ww status'")
                    : []
            );
            return Verdict(state, lines.ElementAtOrDefault(isOk ? 1 : 0));
        }
        catch (Exception failure)
            when (failure is HttpRequestException or SocketException or TaskCanceledException { InnerException: TimeoutException })
        {
            return (
                ExitCode.CannotConnect,
                $"cannot connect to {url}: {(failure is TaskCanceledException ? "no answer" : failure.Message)}"
            );
        }
    }
}
