using System.CommandLine;
using Wetware.Cli.Connections;

namespace Wetware.Cli.Programs;

/// <summary><c>ww kill</c>: ends a program and its descendants.</summary>
internal static class KillCommand
{
    public static Command Create()
    {
        var pid = new Argument<uint>("pid") { Description = "The process id, as 'ww ps' prints it." };
        var command = new Command("kill", "Kill a program on a node, and all programs that it started.") { pid };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(connect.Read(parsed), parsed.GetValue(pid), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(Connector connector, uint pid, CancellationToken cancellationToken)
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        await client.Session.Processes.KillAsync(pid, cancellationToken).ConfigureAwait(false);
        return ExitCode.Success;
    }
}
