using System.CommandLine;
using System.Text;
using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;

namespace Wetware.Cli.Programs;

/// <summary><c>ww program</c>: the programs that <c>ww exec --detach</c> has started.</summary>
internal static class ProgramCommand
{
    /// <summary>A program that fails within this time after its start is reported as a failed start.</summary>
    private static readonly TimeSpan s_startTime = TimeSpan.FromSeconds(1);

    public static Command Create() =>
        new("program", "List, update and remove detached programs, and show their output. 'ww exec --detach' starts one.")
        {
            List(),
            Show(),
            Logs(),
            Update(),
            Restarting(new("restart", "Restart all instances of a program, also finished ones."), static (programs, name, stop) =>
                programs.UpdateAsync(name, static spec => spec, default, stop)
            ),
            Restarting(
                new("adopt", "Become the owner of a program, and restart it with your rights. For operators."),
                static (programs, name, stop) => programs.AdoptAsync(name, stop)
            ),
            Remove(),
        };

    /// <summary>Waits for the instances of a program, and prints them. Fails if one cannot start, or fails at once.</summary>
    public static async Task ReportStartAsync(WetwareClient client, string name, bool json, CancellationToken stop)
    {
        var program = await client.Session.Programs.WhenStartedAsync(name, awaitsNodes: false, stop);
        if (program.Instances.Any(static one => one is { State: ProgramState.Running, HasFailed: false }))
        {
            await Task.Delay(s_startTime, stop);
            program = await client.Session.Programs.GetAsync(name, stop);
        }

        Print([program], json);
        if (program.Instances.FirstOrDefault(static one => one.HasFailed || one.State == ProgramState.Failed) is { } failed)
        {
            throw new CommandException(
                $"program '{name}' {failed.Reason}; see 'ww program logs {name}'. It stays until 'ww program rm {name}'"
            );
        }

        if (program.Instances.Any(static one => one.State == ProgramState.Restarting))
        {
            await Console.Error.WriteLineAsync($"ww: an instance has ended already; see 'ww program logs {name}'", CancellationToken.None);
        }

        if (program.Instances.FirstOrDefault(static one => one.State == ProgramState.Blocked) is { } blocked)
        {
            throw new CommandException($"program '{name}' {blocked.Reason}. The cluster keeps trying until 'ww program rm {name}'");
        }
    }

    private static Command List()
    {
        var json = SharedOptions.Json();
        return ConnectOptions.Connected(
            new Command("ls", "List the instances of the detached programs of the cluster.") { json },
            async (parsed, client, timeout, stop) =>
                Print(await RequestTimeout.WithinAsync(timeout, client.Session.Programs.ListAsync, stop), parsed.GetValue(json))
        );
    }

    private static Command Show()
    {
        var (name, json) = (Name(), SharedOptions.Json());
        return ConnectOptions.Connected(
            new Command("show", "Print the specification and the instances of a program.") { name, json },
            async (parsed, client, timeout, stop) =>
            {
                var program = await RequestTimeout.WithinAsync(
                    timeout,
                    limit => client.Session.Programs.GetAsync(parsed.GetValue(name)!, limit),
                    stop
                );
                if (!parsed.GetValue(json))
                {
                    PrintSpec(program.Spec, program.Owner);
                }

                Print([program], parsed.GetValue(json));
            }
        );
    }

    private static Command Logs()
    {
        var (name, json) = (Name(), SharedOptions.Json());
        var command = new Command("logs", "Print the last 64 KiB of the output and errors of each instance, across its restarts.")
        {
            name,
            json,
        };
        return ConnectOptions.ConnectedWithExitCode(command, async (parsed, client, timeout, stop) =>
        {
            var (programs, code) = (client.Session.Programs, ExitCode.Success);
            var program = await RequestTimeout.WithinAsync(timeout, limit => programs.GetAsync(parsed.GetValue(name)!, limit), stop);
            foreach (var instance in program.Instances.Where(static one => !one.Node.IsNone))
            {
                try
                {
                    PrintOutput(
                        program,
                        instance,
                        await RequestTimeout.WithinAsync(timeout, limit => programs.TailAsync(program.Spec.Name, instance, limit), stop),
                        parsed.GetValue(json)
                    );
                }
                catch (WetwareException failure)
                {
                    await Console.Error.WriteLineAsync($"ww: {Printable.Of(failure.Message)}", CancellationToken.None);
                    code = ExitCode.Failure;
                }
            }

            return code;
        });
    }

    private static Command Update()
    {
        var name = Name();
        var on = new Option<string>("--on") { Description = "Run on the peers that this query selects; '' for all.", HelpName = "query" };
        var at = new Option<string>("--at")
        {
            Description = "Run on the node of this anchor, and store the process there.",
            HelpName = "path",
        };
        var command = new Command(
            "update",
            "Change a program, and restart all its instances. What you do not name stays, and so do its folders."
        )
        {
            name,
            on,
            at,
        };
        Conflicts.Refuse(command, on, at);
        var rom = RomOptions.AddForUpdate(command);
        var options = new DetachOptions(command);
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            var module = rom.Stem(parsed) is null ? null : rom.Load(parsed);
            await client.Session.Programs.UpdateAsync(
                parsed.GetValue(name)!,
                spec => options.Apply(parsed, rom.Apply(parsed, spec, module), parsed.GetValue(on), parsed.GetValue(at)),
                module?.Bytecode,
                stop
            );
            await ReportStartAsync(client, parsed.GetValue(name)!, rom.IsJson(parsed), stop);
        });
    }

    private static Command Restarting(Command command, Func<ProgramClient, string, CancellationToken, Task> change)
    {
        var (name, json) = (Name(), SharedOptions.Json());
        command.Add(name);
        command.Add(json);
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            await change(client.Session.Programs, parsed.GetValue(name)!, stop);
            await ReportStartAsync(client, parsed.GetValue(name)!, parsed.GetValue(json), stop);
        });
    }

    private static Command Remove()
    {
        var argument = Name();
        var command = new Command("rm", "Stop a program on all nodes, and delete its private folders.") { argument };
        var result = new ResultLine(command);
        var change = new ChangeOptions(command, result, ChangeOptions.Yes("Do not ask, even if a private folder has files."));
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            var name = parsed.GetValue(argument)!;
            if (!await change.RequireAsync(parsed, client.Session.DryRun.RemoveProgramAsync(name, stop)))
            {
                return;
            }

            if (!await client.Session.Programs.RemoveAsync(name, stop))
            {
                throw ProgramClient.NotFound(name);
            }

            result.Print(parsed, new { name, removed = true });
        });
    }

    private static Argument<string> Name() => new("name") { Description = "The program, as 'ww program ls' lists it." };

    private static void Print(IReadOnlyList<ProgramStatus> programs, bool json)
    {
        var rows =
            from program in programs
            from one in program.Instances
            select (string[])
                [
                    program.Spec.Name,
                    $"{one.Index}",
                    ProgramDisplay.NodeOf(one) ?? "-",
                    ProgramDisplay.State(one),
                    one.State == ProgramState.Running ? $"{one.Process.Process}" : "-",
                    $"{one.Restarts}",
                    one.FencingToken > 0 ? $"{one.FencingToken}" : "-",
                    ProgramDisplay.Note(one),
                ];
        var lines = json
            ? programs.Select(static program => JsonSerializer.Serialize(ProgramDisplay.Describe(program)))
            : TextTable.Lines([
                ["PROGRAM", "INDEX", "NODE", "STATE", "PID", "RESTARTS", "TOKEN", "NOTE"],
                .. rows,
            ]);
        foreach (var line in lines)
        {
            Console.WriteLine(line);
        }
    }

    private static void PrintSpec(ProgramSpec spec, PeerId owner)
    {
        string[][] rows =
        [
            ["module", $"{spec.Module}"],
            ["owner", $"{owner}"],
            ["engine", spec.Engine],
            ["function", spec.Function],
            .. spec.Arguments.Select(static text => (string[])["argument", text]),
            .. spec.Environment.Select(static pair => (string[])["env", $"{pair.Key}={pair.Value}"]),
            .. spec.Grants.Select(static text => (string[])["grant", text]),
            [
                "on",
                spec.Node.Length > 0 ? spec.Node
                : spec.Query is { Length: > 0 } query ? query
                : "all nodes",
            ],
            ["anchor", spec.Anchor],
            ["count", spec.Count > 0 ? $"{spec.Count}, with locks of {spec.LockTimeToLive.TotalSeconds} s" : ""],
            ["restart", ProgramDisplay.Restart(spec)],
            ["folder", spec.FolderBytes > 0 ? SizeText.Format(spec.FolderBytes) : ""],
        ];
        foreach (var line in TextTable.Lines(rows.Where(static row => row[1].Length > 0)).Append(""))
        {
            Console.WriteLine(line);
        }
    }

    /// <summary>
    /// Prints an instance's output with its control characters escaped, because the program can belong to another account.
    /// </summary>
    private static void PrintOutput(ProgramStatus program, ProgramInstance instance, byte[] bytes, bool json)
    {
        var (nodeName, index) = (ProgramDisplay.NodeOf(instance), instance.Index);
        var prefix =
            program.Spec.Count > 1 ? $"/{nodeName}/{index}  "
            : program.Instances.Count > 1 ? $"/{nodeName}  "
            : "";
        using var lines = new StringReader(Encoding.UTF8.GetString(bytes));
        while (lines.ReadLine() is { } output)
        {
            Console.WriteLine(
                json
                    ? JsonSerializer.Serialize(
                        new
                        {
                            nodeName,
                            index,
                            output,
                        }
                    )
                    : prefix + string.Join('\t', output.Split('\t').Select(Printable.Of))
            );
        }
    }
}
