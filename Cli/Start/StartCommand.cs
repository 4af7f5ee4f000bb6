using System.CommandLine;
using Microsoft.Extensions.Logging;
using Wetware.Cli.Configuration;
using Wetware.Cli.Http;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Access;
using Wetware.Raft.Log;
using Wetware.Wasm;

namespace Wetware.Cli.Start;

/// <summary><c>ww start</c>: runs a node until the process is asked to stop.</summary>
internal static class StartCommand
{
    /// <summary>
    /// If the Raft log is found damaged again within this time after a restart for its repair, the disk is taken to be failing, and the
    /// process ends.
    /// </summary>
    private static readonly TimeSpan s_repairsApart = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var log = LogOption();
        var json = JsonOption();
        var command = new Command(
            "start",
            "Run a node. It joins the given peers, or founds a new cluster. Each option can also be set in the environment "
                + "(--join-timeout as WW_JOIN_TIMEOUT; lists with commas) or in the file of --config (join-timeout = \"1m\")."
        );
        var node = NodeOptions.AddTo(command, SharedOptions.DefaultAddress);
        var http = new HttpOptions(command);
        command.Add(log);
        command.Add(json);
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var options = node.Read(parsed);
                CheckAccess(options);
                return RunAsync(options, http.Read(parsed, options), parsed.GetValue(log), parsed.GetValue(json), cancellationToken);
            }
        );
        return command;
    }

    /// <summary>The format of a node's output.</summary>
    public static Option<bool> JsonOption() => new("--json") { Description = "Print one JSON object when the node listens, and log JSON." };

    /// <summary>How much a node logs.</summary>
    public static Option<LogLevel> LogOption() =>
        new("--log") { Description = "Lowest severity that is logged to standard error.", DefaultValueFactory = _ => LogLevel.Information };

    /// <summary>Refuses options with which a node would give more rights than its operator is likely to mean.</summary>
    /// <exception cref="WetwareOptionsException">Other hosts could connect unchecked, or WW_POLICY_FILE is empty.</exception>
    public static void CheckAccess(WetwareOptions options)
    {
        new AccessMode(options).RequireProtection();

        // Other empty variables count as unset, but without a policy every admitted client can read and change all data.
        if (options.PolicyFile is null && Environment.GetEnvironmentVariable("WW_POLICY_FILE") is "")
        {
            throw new WetwareOptionsException("WW_POLICY_FILE is empty; name the policy file, or unset the variable to run without one");
        }
    }

    private static async Task<int> RunAsync(
        WetwareOptions options,
        HttpSettings? web,
        LogLevel level,
        bool json,
        CancellationToken cancellationToken
    )
    {
        _ = Task.Run(GuestThread.GrowFutexTable, CancellationToken.None);
        using var logging = new Logging(level, json);
        var logs = logging.Factory;
        _ = Rpc.CleanupFailures.WatchAsync(
            failure => Host.Startup.Log.CleanupFailed(logs.CreateLogger("Wetware"), failure),
            cancellationToken
        );
        using var hangup = Hangup.Handle(() => Log.Reloading(logs.CreateLogger("Wetware")));
        await using var http = web is null ? null : await HttpServer.StartAsync(web, logs, cancellationToken).ConfigureAwait(false);
        using var reload = Hangup.Handle(() => http?.Reload(logs.CreateLogger("Wetware")));
        if (web is { HasAnonymousDashboard: true, NeedsLogin: true })
        {
            Log.HttpWithoutLogin(logs.CreateLogger("Wetware"), http!.Url);
        }

        if (options is { Join: [], Discover: [], ExpectedNodes: 0 } && Environment.GetEnvironmentVariable("WW_JOIN") is not null)
        {
            throw new WetwareOptionsException(
                "WW_JOIN is empty, so the node would found a cluster of its own; for a single node, unset it"
            );
        }

        for (long? repaired = null; ; repaired = TimeProvider.System.GetTimestamp())
        {
            try
            {
                while (await RunNodeAsync(options, http, logs, json, cancellationToken).ConfigureAwait(false) is { } reason)
                {
                    Log.Restarting(logs.CreateLogger("Wetware"), reason);
                }

                return ExitCode.Success;
            }
            catch (LogDamagedException damage)
                when (repaired is null || TimeProvider.System.GetElapsedTime(repaired.Value) > s_repairsApart)
            {
                Log.Repairing(logs.CreateLogger("Wetware"), damage.Message);
            }
        }
    }

    /// <summary>Runs a node until it has stopped.</summary>
    /// <returns>The reason why the node must be restarted; null if it has stopped for good.</returns>
    /// <exception cref="LogDamagedException">The node cannot read a stored entry. After a restart, its peers repair the log.</exception>
    private static async Task<string?> RunNodeAsync(
        WetwareOptions options,
        HttpServer? http,
        ILoggerFactory logs,
        bool json,
        CancellationToken cancellationToken
    )
    {
        await using var node = await WetwareNode.StartAsync(options, logs, cancellationToken).ConfigureAwait(false);
        using var reload = Hangup.Handle(node.Reload);
        using var export = TelemetryExport.StartIfAsked(node.Peer, logs.CreateLogger("Wetware"));
        try
        {
            using var served = http?.Tenure.Begin(node);
            // Print in the background, so that a stuck reader of standard output cannot delay a stop.
            _ = Task.Run(() => StartupBanner.PrintAsync(node, http, json, cancellationToken), CancellationToken.None);
            await node.Completion.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RestartException back)
        {
            return back.Message;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await node.StopAsync(CancellationToken.None).ConfigureAwait(false);
        }

        return null;
    }
}
