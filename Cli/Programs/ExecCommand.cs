using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Programs;

/// <summary><c>ww exec</c>: runs a program on a node, or on all peers that a query selects.</summary>
internal static class ExecCommand
{
    public static Command Create()
    {
        var on = new Option<string?>("--on")
        {
            Description = "Run on every peer that this query selects, such as 'WHERE region=us-east-1'. [default: the node that answers]",
            HelpName = "query",
        };
        var at = new Option<string?>("--at")
        {
            Description = "Run on the node of this anchor, such as /<peer id>/hello, and store the process there while it runs.",
            HelpName = "path",
        };
        var command = new Command(
            "exec",
            "Run a WebAssembly program on nodes of the cluster. Output streams back; the exit code is the program's."
        )
        {
            on,
            at,
        };
        var rom = RomOptions.AddTo(command);
        command.Add(rom.Engine);
        var detach = new Option<bool>("--detach")
        {
            Description = "Leave the program running, and return when it has started. The cluster restarts it; see 'ww program'.",
        };
        var name = new Option<string>("--name")
        {
            Description = "With --detach: the name of the program. [default: that of its file]",
            HelpName = "name",
        };
        command.Add(detach);
        command.Add(name);
        var detached = new DetachOptions(command);
        var connect = ConnectOptions.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(on) is not null && result.GetValue(at) is not null)
            {
                result.AddError("--on and --at exclude each other.");
            }

            if (
                !result.GetValue(detach)
                && detached.All.Append(name).FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } given
            )
            {
                result.AddError($"{given.Name} needs --detach.");
            }
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(detach) ? DetachAsync(parsed, cancellationToken)
                : parsed.GetValue(at) is { } path ? AtAsync(rom, parsed, connect.Read(parsed), path, cancellationToken)
                : RunAsync(rom, parsed, connect.Read(parsed), parsed.GetValue(on), cancellationToken)
        );
        return command;

        async Task<int> DetachAsync(ParseResult parsed, CancellationToken stop)
        {
            var module = rom.Load(parsed);
            var spec = rom.Apply(parsed, new(parsed.GetValue(name) ?? rom.Stem(parsed)!), module);
            spec = detached.Apply(parsed, spec, parsed.GetValue(on), parsed.GetValue(at));
            await using var client = await connect.Read(parsed).ConnectAsync(stop);
            client.KeepNode();
            await client.Session.Programs.StartAsync(spec, module.Bytecode, stop);
            await ProgramCommand.ReportStartAsync(client, spec.Name, rom.IsJson(parsed), stop);
            return ExitCode.Success;
        }
    }

    private static async Task<int> RunAsync(
        RomOptions rom,
        ParseResult parsed,
        Connector connector,
        string? on,
        CancellationToken cancellationToken
    )
    {
        var query = Query.All;
        if (on is not null && !QueryParser.TryParse(on, out query, out var error))
        {
            // The error has several lines, with a caret under the mistake, so it starts on a new line.
            await Console.Error.WriteLineAsync($"ww: bad query\n{error}", CancellationToken.None).ConfigureAwait(false);
            return ExitCode.Usage;
        }

        var program = rom.Load(parsed);
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        client.KeepNode();
        if (on is null)
        {
            var granting = await rom.SessionAsync(parsed, client, client.Session, cancellationToken).ConfigureAwait(false);
            using var run = rom.NewRun(parsed);
            using var process = await program
                .StartAsync(client.Session, run.WithStreams(rom.Request(parsed, granting)), cancellationToken)
                .ConfigureAwait(false);
            return await run.FollowAsync(process, "the program", cancellationToken).ConfigureAwait(false);
        }

        var records = await client.Session.QueryAsync(query, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);

        if (records.Count == 0)
        {
            throw new WetwareException(FailureReason.NotFound, "the query selects no peer");
        }

        var codes = await Task.WhenAll(
                records.Select(record =>
                    OnAsync(connector, record, program, name => rom.NewRun(parsed, name), RequestAsync, cancellationToken)
                )
            )
            .ConfigureAwait(false);
        return codes.OfType<int>().ToArray() is [_, ..] ran
            ? ran.FirstOrDefault(static code => code != ExitCode.Success)
            : throw new CommandException("the query selects no peer that runs programs");

        async Task<ProcessRequest> RequestAsync(WetwareClient each) =>
            rom.Request(parsed, await rom.SessionAsync(parsed, each, each.Session, cancellationToken).ConfigureAwait(false));
    }

    private static async Task<int> AtAsync(
        RomOptions rom,
        ParseResult parsed,
        Connector connector,
        string path,
        CancellationToken cancellationToken
    )
    {
        var program = rom.Load(parsed);
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        client.KeepNode();
        var node = "/" + path.TrimStart('/').Split('/')[0];
        using var host = await RequestTimeout
            .WithinAsync(connector.Timeout, stop => client.Session.Anchors.LoadAsync(node, stop), cancellationToken)
            .ConfigureAwait(false);
        var session = host.Session ?? throw new CommandException($"'{path}' does not start with a node; 'ww anchor ls' lists the nodes");
        var granting = await rom.SessionAsync(parsed, client, session, cancellationToken).ConfigureAwait(false);
        using var run = rom.NewRun(parsed);
        using var process = await program
            .StartAsync(session, run.WithStreams(rom.Request(parsed, granting)), cancellationToken)
            .ConfigureAwait(false);
        if (!await client.Session.Anchors.StoreAsync(path, process, cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            await process.KillAsync(cancellationToken).ConfigureAwait(false);
            throw new CommandException($"{path} already has a value");
        }

        return await run.FollowAsync(process, path, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Runs the program on one of several peers. Each line of output starts with the peer, and a failing peer does not end the others.
    /// </summary>
    /// <returns>The exit code; null if the peer lacks the programs module.</returns>
    private static async Task<int?> OnAsync(
        Connector connector,
        ClusterRecord record,
        Rom program,
        Func<string, ProgramRun> newRun,
        Func<WetwareClient, Task<ProcessRequest>> request,
        CancellationToken cancellationToken
    )
    {
        var name = $"/{NodeName.Of(record.Peer)}";
        try
        {
            await using var client = await connector.ConnectAsync(record, cancellationToken).ConfigureAwait(false);
            client.KeepNode();
            if (!await client.Session.Processes.IsServedAsync(cancellationToken).ConfigureAwait(false))
            {
                await Console
                    .Error.WriteLineAsync($"ww: {name}: skipped, because it lacks the programs module", CancellationToken.None)
                    .ConfigureAwait(false);
                return null;
            }

            using var run = newRun(NodeName.Of(record.Peer));
            var asked = await request(client).ConfigureAwait(false);
            using var process = await program.StartAsync(client.Session, run.WithStreams(asked), cancellationToken).ConfigureAwait(false);
            return await run.FollowAsync(process, name, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            await Console.Error.WriteLineAsync($"ww: {name}: {failure.Message}", CancellationToken.None).ConfigureAwait(false);
            return ExitCode.Failure;
        }
    }
}
