using System.CommandLine;
using System.Runtime.CompilerServices;
using Wetware.Cli.Configuration;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core.Identity;

namespace Wetware.Cli.Connections;

/// <summary>
/// The options of every command that connects to a node: its address, the key to log in with, the transport and the timeout.
/// </summary>
internal sealed class ConnectOptions
{
    private static readonly ConditionalWeakTable<Command, ConnectOptions> s_added = [];

    private readonly Option<string[]> _join = SharedOptions.Join();
    private readonly Option<string[]> _discover = SharedOptions.Discover("Search for a node to connect to, instead of --join.");
    private readonly Option<string> _namespace = SharedOptions.Namespace();
    private readonly Option<string?> _identity = SharedOptions.Identity();
    private readonly Option<bool> _insecure = SharedOptions.Insecure();
    private readonly Option<CryptoProvider> _crypto = SharedOptions.Crypto();
    private readonly Option<double> _timeout = SharedOptions.Timeout();

    private ConnectOptions(Command command)
    {
        foreach (var option in Plain)
        {
            command.Add(option);
        }

        Secrets = new(command);
    }

    public SecretOptions Secrets { get; }

    public IEnumerable<Option> All => Plain.Concat(Secrets.All);

    private IEnumerable<Option> Plain => [_join, _discover, _namespace, _identity, _insecure, _crypto, _timeout, Contexts.Option];

    /// <summary>The connection options that were added to a command; null if the command connects to no node.</summary>
    public static ConnectOptions? Of(Command command) => s_added.TryGetValue(command, out var options) ? options : null;

    /// <summary>Adds the options to a command.</summary>
    public static ConnectOptions AddTo(Command command)
    {
        var options = new ConnectOptions(command);
        Conflicts.Refuse(command, options._join, options._discover);
        Conflicts.Refuse(command, Contexts.Option, Completion.FileOption);
        s_added.Add(command, options);
        return options;
    }

    /// <summary>Adds the options to a command that needs one connection.</summary>
    /// <param name="command">The command.</param>
    /// <param name="run">The command's work. Its TimeSpan argument is the timeout for each answer of the node.</param>
    public static Command Connected(Command command, Func<ParseResult, WetwareClient, TimeSpan, CancellationToken, Task> run) =>
        ConnectedWithExitCode(command, async (parsed, client, timeout, cancellationToken) =>
        {
            await run(parsed, client, timeout, cancellationToken).ConfigureAwait(false);
            return ExitCode.Success;
        });

    /// <summary>Like <see cref="Connected"/>, for work that returns the exit code.</summary>
    public static Command ConnectedWithExitCode(
        Command command,
        Func<ParseResult, WetwareClient, TimeSpan, CancellationToken, Task<int>> run
    )
    {
        var connect = AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var connector = connect.Read(parsed);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                return await run(parsed, client, connector.Timeout, cancellationToken).ConfigureAwait(false);
            }
        );
        return command;
    }

    /// <summary>Reads the options from a command line.</summary>
    public Connector Read(ParseResult parsed) =>
        new(
            parsed.GetValue(_join)!,
            parsed.GetValue(_discover)!,
            Secrets.Apply(parsed, WetwareClientOptions.Default) with
            {
                Namespace = parsed.GetValue(_namespace)!,
                IdentityFile = parsed.GetValue(_identity),
                PreferredServices = CommandServices.Of(parsed.CommandResult.Command),
                Insecure = parsed.GetValue(_insecure),
                Crypto = parsed.GetValue(_crypto),
                Timeout = TimeSpan.FromSeconds(parsed.GetValue(_timeout)),
                OutageMax = parsed.GetResult(_timeout) is { Implicit: false }
                    ? TimeSpan.FromSeconds(parsed.GetValue(_timeout))
                    : WetwareClientOptions.Default.OutageMax,
                // Fail at once with the node's reason, which tells an operator more than the command's timeout would.
                RetriesQueries = false,
            }
        );
}
