using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft.Log;

namespace Wetware.Cli.Backups;

/// <summary><c>ww backup</c>: copies the replicated state of a running cluster to a file or to standard output.</summary>
internal static class BackupCommand
{
    private const int PieceBytes = 1 << 20;
    private const int PiecesAhead = 8;
    private const int AttemptsMax = 5;

    // How long to wait while the node writes its state to disk, before it sends any bytes. The node's own timeout for that is shorter.
    private static readonly TimeSpan s_storing = TimeSpan.FromMinutes(11);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(0.5);

    public static Command Create()
    {
        var file = new Argument<string>("file") { Description = "File to write. It must not exist. '-' is standard output." };
        var resume = new Option<string?>("--resume")
        {
            Description = "Writes the rest of an interrupted backup to standard output: its id, and the bytes that have arrived.",
            HelpName = "id:bytes",
        };
        var partial = new Option<bool>("--partial")
        {
            Description = "Succeed although groups do not answer, blobs are missing or data is damaged, and name those.",
        };
        resume.Validators.Add(given =>
        {
            if (
                PipeTarget.ParseResume(given.GetValueOrDefault<string?>()) is null
                || given.GetResult(file) is not { Tokens: [{ Value: "-" }] }
            )
            {
                given.AddError("--resume is used as in 'ww backup - --resume 9f3c2a1b7e4d5c61:1048576'; a file resumes without it");
            }
        });
        var command = new Command(
            "backup",
            "Copy the replicated state (queues, messages, keys) and the pinned blobs of a running cluster. If a file is interrupted, run "
                + "the same command again to resume it."
        )
        {
            file,
            resume,
            partial,
        };
        var connect = ConnectOptions.AddTo(command);
        var result = ResultLine.ByFlag(command);
        command.Validators.Add(given =>
        {
            if (result.IsJson(given) && given.GetResult(file) is { Tokens: [{ Value: "-" }] })
            {
                given.AddError("--json needs a file, because the backup takes standard output.");
            }
        });
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var (name, (id, bytes)) = (parsed.GetValue(file)!, PipeTarget.ParseResume(parsed.GetValue(resume)) ?? default);
                using IBackupTarget target = name == "-" ? new PipeTarget(id, bytes) : new FileTarget(name);
                var (index, size) = await RunAsync(target, parsed.GetValue(partial), connect.Read(parsed), cancellationToken)
                    .ConfigureAwait(false);
                result.Print(
                    parsed,
                    new
                    {
                        file = name,
                        index,
                        size,
                    },
                    name == "-" ? null : $"backup of index {index}: {size} bytes in {name}"
                );
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static async Task<(ulong Index, long Bytes)> RunAsync(
        IBackupTarget target,
        bool isPartial,
        Connector connector,
        CancellationToken cancellationToken
    )
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var (closed, isBegun) = (client.Closed, false);
            try
            {
                using var backup = await ResumeAsync(client, target, isPartial, cancellationToken).ConfigureAwait(false);
                isBegun = true;
                await CopyAsync(backup, target, connector.Timeout, cancellationToken).ConfigureAwait(false);
                foreach (var warning in backup.Warnings)
                {
                    Console.Error.WriteLine($"ww: {warning}");
                }

                if (target.End(backup))
                {
                    var finishing = backup.FinishAsync(cancellationToken).WaitAsync(s_pause, cancellationToken);
                    await finishing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }

                return (backup.Index, backup.Bytes);
            }
            catch (IOException failure) when (isBegun)
            {
                throw new CommandException($"cannot write the backup: {failure.Message}; {target.Advice}");
            }
            catch (WetwareException lost) when (attempt < AttemptsMax && lost is not LogException && (isBegun || closed.IsCompleted))
            {
                cancellationToken.ThrowIfCancellationRequested();
                Console.Error.WriteLine($"the copy was interrupted: {lost.Message}");
                if (!await UntilConnectedAsync(client, connector.OutageMax, cancellationToken).ConfigureAwait(false))
                {
                    throw new CommandException(target.Id == 0 ? "no node answers" : $"no node answers; {target.Advice}");
                }
            }
        }
    }

    /// <summary>Gives the client time to notice the loss of its node, and to find another one. Returns whether it is connected.</summary>
    private static async Task<bool> UntilConnectedAsync(WetwareClient client, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // Jitter is off, because it could shorten the first delay, and the client needs all of that time to notice the loss.
        var retry = new Retry(s_pause) { Timeout = timeout, HasJitter = false };
        do
        {
            await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
        } while (client.Closed.IsCompleted && !retry.HasExpired);

        return !client.Closed.IsCompleted;
    }

    private static async Task<RemoteBackup> ResumeAsync(
        WetwareClient client,
        IBackupTarget target,
        bool isPartial,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await OpenAsync(client, target.Id, isPartial, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException gone) when (target.Id != 0 && gone.Reason == FailureReason.NotFound)
        {
            if (!target.CanRewind)
            {
                throw new CommandException($"{gone.Message}; use --resume against the node that began it, or start again");
            }

            Console.Error.WriteLine($"starting again: {gone.Message}");
            return await OpenAsync(client, 0, isPartial, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Task<RemoteBackup> OpenAsync(WetwareClient client, ulong id, bool isPartial, CancellationToken cancellationToken) =>
        RequestTimeout.WithinAsync(
            s_storing,
            limit =>
                client.KeepRunningAsync(
                    () => isPartial && id == 0 ? client.Session.OpenPartialBackupAsync(limit) : client.Session.OpenBackupAsync(id, limit),
                    limit
                ),
            cancellationToken
        );

    private static async Task CopyAsync(RemoteBackup backup, IBackupTarget target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var from = target.Begin(backup);
        if (from > 0)
        {
            Console.Error.WriteLine($"continuing after {from} of {backup.Bytes} bytes; the backup has the state from when it began");
        }

        using var progress = new ProgressLine();
        var coming = new Queue<Task<byte[]>>();
        var asked = from;
        for (var at = from; at < backup.Bytes; )
        {
            while (asked < backup.Bytes && coming.Count < PiecesAhead)
            {
                coming.Enqueue(backup.ReadAsync(asked, PieceBytes, cancellationToken));
                asked += PieceBytes;
            }

            var piece = await RequestTimeout
                .WithinAsync(timeout, limit => coming.Dequeue().WaitAsync(limit), cancellationToken)
                .ConfigureAwait(false);
            if (piece.Length != Math.Min(PieceBytes, backup.Bytes - at))
            {
                throw new CommandException("the node sent a part of the wrong size; start the backup again");
            }

            await target.WriteAsync(piece, cancellationToken).ConfigureAwait(false);
            at += piece.Length;
            progress.Show("copied", at, backup.Bytes);
        }
    }
}
