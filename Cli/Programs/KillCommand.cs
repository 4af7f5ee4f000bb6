using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Programs;

/// <summary><c>ww kill</c>: ends a program and its descendants.</summary>
internal static class KillCommand
{
    public static Command Create()
    {
        var pid = new Argument<uint>("pid") { Description = "The process id, as 'ww ps' prints it." };
        var command = new Command("kill", "Kill a program on a node, and all programs that it started.") { pid };
        var result = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            await client.Session.Processes.KillAsync(parsed.GetValue(pid), stop).ConfigureAwait(false);
            result.Print(parsed, new { pid = parsed.GetValue(pid), killed = true });
        });
    }
}
