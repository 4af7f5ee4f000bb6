using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Http;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Core.Threading;
using Wetware.Host.Health;

namespace Wetware.Cli.Health;

/// <summary><c>ww health</c>: one line and an exit code, for probes and scripts.</summary>
internal static class HealthCommand
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    public static Command Create()
    {
        var url = new Argument<string?>("url")
        {
            Description = "Ask this HTTP port, such as http://127.0.0.1:8823, instead of --join. That needs no key.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var wait = new Option<bool>("--wait") { Description = "Ask again until the node is ready, or --timeout has passed." };
        var json = SharedOptions.Json();
        const string Help =
            "Say whether a node is ready. Exit codes: 0 ready, 1 not ready or refusing writes, 3 cannot connect, 5 no leader.";
        var command = new Command("health", Help) { url, wait, json };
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
                        Print(isReady, text, warnings, parsed.GetValue(json));
                        return code;
                    }
                }
            }
        );
        return command;
    }

    private static void Print(bool isReady, string text, List<string> warnings, bool isJson)
    {
        if (!isJson)
        {
            Console.WriteLine(AnsiColors.Verdict(isReady, Printable.Of(text)));
            warnings.ForEach(static warning => Console.Error.WriteLine($"ww: {Printable.Of(warning)}"));
            return;
        }

        var result = new JsonObject { ["ready"] = isReady, ["state"] = text };
        if (warnings.Count > 0)
        {
            result["warnings"] = new JsonArray([.. warnings.Select(static warning => JsonValue.Create(warning))]);
        }

        Console.WriteLine(result.ToJsonString());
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
            warnings.AddRange(report.Notices.Select(one => ConditionText.Reason(one, [])));
            return Verdict(report.State, report.Problem);
        }
        catch (ConnectException failure)
        {
            return (ExitCode.CannotConnect, failure.Message);
        }
    }

    private static async Task<(int, string)> AskAsync(string url, TimeSpan timeout, List<string> warnings, CancellationToken stop)
    {
        url =
            AddressText.TrySplit(url, out var host, out var port) && port is not null
                ? new UriBuilder("http", host is "" ? "localhost" : host, port.Value).ToString()
                : url;
        if (!Uri.TryCreate(url, UriKind.Absolute, out var root) || root.Scheme is not ("http" or "https"))
        {
            throw new WetwareOptionsException($"'{url}' is not a URL such as http://127.0.0.1:8823; a multiaddr follows --join");
        }

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
        (http.Timeout, http.MaxResponseContentBufferSize) = (timeout, PortLimits.InputBytesMax);
        try
        {
            using var response = await http.GetAsync(new Uri(root, "readyz"), stop);
            var body = await response.Content.ReadAsStringAsync(stop);
            var lines = body.Split('\n');
            var isOk = response.StatusCode == HttpStatusCode.OK && lines[0] == "ready";
            if (!isOk && response.StatusCode != HttpStatusCode.ServiceUnavailable)
            {
                return (ExitCode.Failure, $"{url} is not the HTTP port of a node (status {(int)response.StatusCode})");
            }

            var state =
                response.Headers.TryGetValues(HealthReport.Header, out var values)
                && Enum.TryParse<HealthState>(values.First(), out var sent)
                    ? sent
                    : RemoteHealth.StateOf(isOk, body);
            warnings.AddRange(
                response.Headers.TryGetValues(HealthReport.NoticeHeader, out var kinds)
                    ? kinds.Select(static kind => $"{kind}; see 'ww status'")
                    : []
            );
            return Verdict(state, lines.ElementAtOrDefault(isOk ? 1 : 0));
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            return (
                ExitCode.CannotConnect,
                $"cannot connect to {url}: {(failure is HttpRequestException ? failure.Message : "no answer")}"
            );
        }
    }
}
