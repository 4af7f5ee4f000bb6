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
        return ConnectOptions.Connected(command, (parsed, client, _, stop) => RunAsync(client, parsed.GetValue(json), stop));
    }

    private static async Task RunAsync(WetwareClient client, bool json, CancellationToken cancellationToken)
    {
        var processes = await client.Session.Processes.ListAsync(cancellationToken).ConfigureAwait(false);
        if (!json)
        {
            Console.WriteLine("  PID  PPID  BEGAN                 PROGRAM");
        }

        foreach (var process in processes)
        {
            Console.WriteLine(json ? Json(process) : Text(process));
        }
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
