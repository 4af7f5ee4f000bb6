using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Client;

namespace Wetware.Cli.Programs;

/// <summary><c>ww ps</c>: the running programs of a node.</summary>
internal static class ProcessesCommand
{
    public static Command Create()
    {
        var json = SharedOptions.Json();
        var command = new Command("ps", "List the running programs of a node, parents before their children.") { json };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(connect.Read(parsed), parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(Connector connector, bool json, CancellationToken cancellationToken)
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var processes = await client.Session.Processes.ListAsync(cancellationToken).ConfigureAwait(false);
        if (!json)
        {
            Console.WriteLine("  PID  PPID  BEGAN                 PROGRAM");
        }

        foreach (var process in processes)
        {
            Console.WriteLine(json ? Json(process) : Text(process));
        }

        return ExitCode.Success;
    }

    private static string Text(ProcessInfo process) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{process.Pid, 5} {process.Parent, 5}  {process.Began:yyyy-MM-ddTHH:mm:ssZ}  {string.Join(' ', process.Arguments)}"
        );

    private static string Json(ProcessInfo process) =>
        JsonSerializer.Serialize(
            new
            {
                pid = process.Pid,
                ppid = process.Parent,
                cid = process.Cid.ToString(),
                args = process.Arguments,
                began = process.Began,
            }
        );
}
