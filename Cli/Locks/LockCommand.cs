using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.Parsing;
using Wetware.Cli.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;

namespace Wetware.Cli.Locks;

/// <summary><c>ww lock</c>: runs a command while it holds a lock.</summary>
internal sealed class LockCommand
{
    private readonly Argument<string> _name = new("name") { Description = "The lock: 1 to 512 bytes of UTF-8." };

    private readonly Argument<string[]> _program = new("command")
    {
        Description = "The program and its arguments, after --. It finds the fencing token in the variable WETWARE_FENCING_TOKEN.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<double?> _timeToLive = Durations.Seconds("--ttl", "How long the lock outlives a dead holder. [default: 15s]");

    private readonly Option<double?> _wait = Durations.Seconds(
        "--wait",
        "Fail if others keep the lock for this time; 0 to fail at once. [default: no limit]"
    );

    private readonly Option<int> _permits = new("--permits")
    {
        Description = "How many can hold the lock at a time.",
        HelpName = "count",
        DefaultValueFactory = static _ => 1,
    };

    private readonly Option<Leftovers?> _leftovers = new("--leftovers")
    {
        Description = "For processes that outlast the command: hold the lock and wait, stop them, or leave them running. [default: wait]",
        HelpName = "wait|stop|leave",
        CustomParser = static result => SharedOptions.Read("--leftovers", result, ParseLeftovers),
    };

    private readonly Option<ulong> _group = SharedOptions.PlacementGroup("The placement group. Each has its own locks.");

    private readonly JsonFlag _json = new() { Description = "Print each line of the command's output as JSON, and then its exit code." };

    public static Command Create()
    {
        var self = new LockCommand();
        var command = new Command(
            "lock",
            "Run a command while holding a lock, and exit with its code. If the lock is lost, stop the command and fail."
        )
        {
            self._name,
            self._program,
            self._timeToLive,
            self._wait,
            self._permits,
            self._leftovers,
            self._group,
            self._json,
        };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction((parsed, stop) => self.RunAsync(parsed, connect.Read(parsed), stop));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Connector connector, CancellationToken stop)
    {
        var (name, options) = (parsed.GetValue(_name)!, LockOptions.Default with { Permits = parsed.GetValue(_permits) });
        options = parsed.GetValue(_timeToLive) is { } life ? options with { TimeToLive = TimeSpan.FromSeconds(life) } : options;
        var wait = parsed.GetValue(_wait) is { } seconds ? TimeSpan.FromSeconds(seconds) : Timeout.InfiniteTimeSpan;
        try
        {
            options.Validate();
        }
        catch (WetwareException invalid)
        {
            return Commands.Complain(invalid.Message, ExitCode.Usage);
        }

        if (name.Length == 0 || parsed.GetValue(_program) is not [{ Length: > 0 }, ..] program)
        {
            return Commands.Complain("the name of the lock and the command must not be empty", ExitCode.Usage);
        }

        await using var client = await connector.ConnectAsync(stop).ConfigureAwait(false);
        var locks = client.Session.Locks.In(new GroupId(parsed.GetValue(_group)));

        // Set the time that the lock allows for the cluster's answer to its maximum, because the client already applies --timeout.
        var acquiring = locks.TryAcquireAsync(name, wait, options with { Timeout = LockLimits.TimeoutMax }, stop);
        if (wait == Timeout.InfiniteTimeSpan && parsed.GetResult("--timeout") is OptionResult { Implicit: false })
        {
            await ExplainTimeoutAsync(acquiring, connector.Timeout).ConfigureAwait(false);
        }

        await using var held = await acquiring.ConfigureAwait(false);
        if (held is null)
        {
            var holders = await locks.GetHoldersAsync(name, stop).ConfigureAwait(false);
            var owners = holders.Count == 0 ? "another client" : string.Join(", ", holders.Select(static holder => holder.Owner));
            return Commands.Complain($"lock '{name}' is held by {owners}", ExitCode.Failure);
        }

        var leftovers = parsed.GetValue(_leftovers) ?? Leftovers.Wait;
        if (!parsed.GetValue(_json))
        {
            return await GuardedProcess.RunAsync(program, held, leftovers, output: null, stop).ConfigureAwait(false);
        }

        int exitCode;
        await using (var lines = new PrefixedLineWriter(Console.Out, static output => JsonSerializer.Serialize(new { output })))
        {
            exitCode = await GuardedProcess.RunAsync(program, held, leftovers, lines, stop).ConfigureAwait(false);
        }

        Console.WriteLine(JsonSerializer.Serialize(new { fencingToken = held.FencingToken, exitCode }));
        return exitCode;
    }

    private static Leftovers ParseLeftovers(string text) =>
        text.ToLowerInvariant() switch
        {
            "wait" => Leftovers.Wait,
            "stop" => Leftovers.Stop,
            "leave" => Leftovers.Leave,
            _ => throw new ValueException("wait, stop or leave", text),
        };

    /// <summary>
    /// Tells the user that --timeout limits only the wait for the cluster. Users of flock expect it to limit the wait for the lock, but
    /// existing scripts rely on its present meaning.
    /// </summary>
    private static async Task ExplainTimeoutAsync(Task acquiring, TimeSpan timeout)
    {
        await acquiring.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!acquiring.IsCompleted)
        {
            await Console
                .Error.WriteLineAsync("ww: still waiting; --timeout limits the wait for the cluster, and --wait that for the lock")
                .ConfigureAwait(false);
        }
    }
}
