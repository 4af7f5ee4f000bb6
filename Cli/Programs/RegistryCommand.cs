using System.CommandLine;
using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Programs;

/// <summary><c>ww registry</c>: the global names of processes.</summary>
internal static class RegistryCommand
{
    public static Command Create()
    {
        var environment = new Option<string>("--environment")
        {
            Description = "The environment in which names are unique.",
            HelpName = "name",
            DefaultValueFactory = static _ => "default",
            Recursive = true,
        };
        return new("registry", "Name processes in the whole cluster. A name ends with its process.")
        {
            environment,
            Put(environment),
            One(new("get", "Print the node and the process of a name."), environment, static names => names.GetAsync),
            One(new("rm", "Remove a name, and print the process that had it."), environment, static names => names.RemoveAsync),
            List(environment),
        };
    }

    private static Command Put(Option<string> environment)
    {
        var (name, pid) = (Name(), new Argument<ulong>("pid") { Description = "The process, as 'ww ps' lists it." });
        var node = new Option<string>("--node")
        {
            Description = "The node of the process: its name, peer id or server id. [default: the node that answers]",
            HelpName = "node",
        };
        var command = new Command("put", "Name a running process, unless another one has the name.") { name, pid, node };
        var result = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var server = parsed.GetValue(node) is { } text
                ? (await NodeNames.ReadAsync(client.Session, timeout, stop)).Find(text)?.Server ?? ProcessDisplay.ParseNode(text)
                : client.Session.Server;
            var process = new ProcessAddress(server, parsed.GetValue(pid));
            await client.Session.Names.PutAsync(parsed.GetValue(name)!, process, parsed.GetValue(environment)!, stop);
            result.Print(parsed, ProcessDisplay.Describe(parsed.GetValue(name)!, process));
        });
    }

    private static Command One(
        Command command,
        Option<string> environment,
        Func<NameClient, Func<string, string, CancellationToken, Task<ProcessAddress?>>> verb
    )
    {
        var (argument, json) = (Name(), SharedOptions.Json());
        command.Add(argument);
        command.Add(json);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var (name, within) = (parsed.GetValue(argument)!, parsed.GetValue(environment)!);
            var found = await RequestTimeout.WithinAsync(timeout, limit => verb(client.Session.Names)(name, within, limit), stop);
            var process = found
                ?? throw new WetwareException(FailureReason.NotFound, $"there is no name '{name}' in the environment '{within}'");
            Print(name, process, await NodeNames.ReadAsync(client.Session, timeout, stop), parsed.GetValue(json));
        });
    }

    private static Command List(Option<string> environment)
    {
        var json = SharedOptions.Json();
        return ConnectOptions.Connected(
            new Command("ls", "List the names with their nodes and processes.") { json },
            async (parsed, client, timeout, stop) =>
            {
                var nodes = await NodeNames.ReadAsync(client.Session, timeout, stop);
                foreach (
                    var (name, process) in await RequestTimeout.WithinAsync(
                        timeout,
                        limit => client.Session.Names.ListAsync(parsed.GetValue(environment)!, limit),
                        stop
                    )
                )
                {
                    Print(name, process, nodes, parsed.GetValue(json));
                }
            }
        );
    }

    private static Argument<string> Name() => new("name") { Description = "1 to 255 bytes of UTF-8." };

    private static void Print(string name, ProcessAddress process, NodeNames nodes, bool json) =>
        Console.WriteLine(
            json
                ? JsonSerializer.Serialize(ProcessDisplay.Describe(name, process))
                : $"{name}  /{nodes.NameOf(process.Node)}  {process.Process}"
        );
}
