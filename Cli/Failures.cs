using System.CommandLine;
using System.Net.Sockets;
using Wetware.Cli.Connections;
using Wetware.Cli.Health;
using Wetware.Core;
using Wetware.Host.Health;
using Wetware.Raft.Log;

namespace Wetware.Cli;

/// <summary>Distinguishes failures that a user can fix from bugs, and explains them in one line.</summary>
internal static class Failures
{
    /// <summary>The one-line explanation; null for a bug, whose exception must be printed with its stack trace.</summary>
    public static string? Explain(Exception failure) =>
        failure switch
        {
            WetwareOptionsException or StorageException or LogException or WetwareException or CommandException => failure.Message,
            FileNotFoundException { FileName: { } file } => $"{file} does not exist",
            SocketException socket => socket.Message,
            UnauthorizedAccessException or IOException or InvalidDataException => failure.Message,
            AggregateException { InnerException: { } inner } => Explain(inner),
            _ => null,
        };

    /// <summary>Whether a node has accepted the connection, and then could not serve the command.</summary>
    public static bool IsOutage(WetwareException failure) =>
        failure is not ConnectException and { Reason: FailureReason.Unavailable or FailureReason.TimedOut or FailureReason.OutcomeUnknown };

    /// <summary>The exit code for a failure that <see cref="Explain"/> knows.</summary>
    public static async Task<int> CodeAsync(Exception failure, ParseResult parsed) =>
        failure switch
        {
            ConnectException => ExitCode.CannotConnect,
            StorageException { InnerException: FileNotFoundException or DirectoryNotFoundException }
                when parsed.CommandResult.Command.Name != "start" => ExitCode.NotFound,
            { InnerException: StorageException } => ExitCode.Failure,
            WetwareException { Reason: FailureReason.NotFound } or FileNotFoundException or DirectoryNotFoundException => ExitCode.NotFound,
            WetwareException outage when IsOutage(outage) && ConnectOptions.Of(parsed.CommandResult.Command) is { } connect =>
                await DiagnoseAsync(connect.Read(parsed)),
            _ => ExitCode.Failure,
        };

    /// <summary>
    /// Chooses the exit code after a request got no answer. It connects again and reads the status, to tell a lost node from a lost quorum
    /// or another failure.
    /// </summary>
    private static async Task<int> DiagnoseAsync(Connector connector)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(3));
        try
        {
            await using var client = await connector.ConnectAsync(limit.Token);
            return
                RemoteHealth.Of(await client.Session.StatusAsync(limit.Token)).State == HealthState.NoLeader
                || (await client.Session.Groups.ListAsync(limit.Token)).Skip(1).Any(static group => group.Leader == NodeId.None)
                ? ExitCode.NoQuorum
                : ExitCode.Failure;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return failure is ConnectException or OperationCanceledException ? ExitCode.CannotConnect : ExitCode.Failure;
        }
    }
}
