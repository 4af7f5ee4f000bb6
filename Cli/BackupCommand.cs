using System.CommandLine;
using Microsoft.Win32.SafeHandles;
using Wetware.Client;
using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Cli;

/// <summary><c>ww backup</c>: copies the replicated state of a running cluster to a file or to standard output.</summary>
internal static class BackupCommand
{
    private const int PieceBytes = 1 << 20;
    private const int PiecesAhead = 8;
    private const int AttemptsMax = 5;

    /// <summary>The first bytes of a backup, which contain the checksum of all others.</summary>
    private const int HeadBytes = 4096;

    // The node stores its state first. It has a shorter timeout of its own.
    private static readonly TimeSpan s_storing = TimeSpan.FromMinutes(11);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(0.5);

    public static Command Create()
    {
        var file = new Argument<string>("file") { Description = "File to write. It must not exist. '-' is standard output." };
        var command = new Command(
            "backup",
            "Copy the replicated state (queues, messages, command sessions) of a running cluster. If the copy is interrupted, run "
                + "the same command again to resume it."
        )
        {
            file,
        };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(file)!, connect.Read(parsed), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string file, Connector connector, CancellationToken cancellationToken)
    {
        if (file != "-" && File.Exists(file))
        {
            throw new CommandException($"{file} already exists; choose another name, or remove it");
        }

        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        if (file == "-")
        {
            using var backup = await OpenAsync(client, 0, cancellationToken).ConfigureAwait(false);
            var output = OpenOutput();
            await using (output.ConfigureAwait(false))
            {
                await CopyAsync(backup, 0, output, connector.Timeout, cancellationToken).ConfigureAwait(false);
            }

            return ExitCode.Success;
        }

        for (var attempt = 1; ; attempt++)
        {
            var (closed, isBegun) = (client.Closed, false);
            try
            {
                await SaveAsync(client, file, () => isBegun = true, connector.Timeout, cancellationToken).ConfigureAwait(false);
                return ExitCode.Success;
            }
            catch (WetwareException lost) when (attempt < AttemptsMax && lost is not LogException && (isBegun || closed.IsCompleted))
            {
                cancellationToken.ThrowIfCancellationRequested();
                Console.Error.WriteLine($"the copy was interrupted: {lost.Message}");
                await UntilConnectedAsync(client, connector.Timeout, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Gives the client time to notice the loss of its node, and to find another one.</summary>
    private static async Task UntilConnectedAsync(WetwareClient client, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var since = TimeProvider.System.GetTimestamp();
        do
        {
            await Task.Delay(s_pause, cancellationToken).ConfigureAwait(false);
        } while (client.Closed.IsCompleted && TimeProvider.System.GetElapsedTime(since) < timeout);

        if (client.Closed.IsCompleted)
        {
            throw new CommandException("no other node answers; run the same command again to resume the backup");
        }
    }

    /// <summary>The stream of the console ignores a closed pipe. A backup that was not delivered must fail.</summary>
    private static Stream OpenOutput()
    {
        var pipe = OperatingSystem.IsWindows() ? null : new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, 0);
        if (pipe is { CanSeek: false })
        {
            return pipe;
        }

        pipe?.Dispose();
        return Console.OpenStandardOutput();
    }

    private static async Task SaveAsync(
        WetwareClient client,
        string file,
        Action begun,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        // The final name is only used for a complete backup.
        var partial = file + ".partial";
        var (from, backup) = await ResumeAsync(client, partial, cancellationToken).ConfigureAwait(false);
        using (backup)
        {
            begun();
            var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            }

            var output = new FileStream(partial, options);
            await using (output.ConfigureAwait(false))
            {
                output.SetLength(from);
                output.Position = from;
                await CopyAsync(backup, from, output, timeout, cancellationToken).ConfigureAwait(false);
                output.Flush(flushToDisk: true);
            }

            using (var written = SnapshotFile.Open(partial))
            {
                written.Verify();
            }

            File.Move(partial, file);
            Console.WriteLine($"backup of index {backup.Index}: {backup.Bytes} bytes in {file}");
        }
    }

    private static async Task<(long From, RemoteBackup Backup)> ResumeAsync(
        WetwareClient client,
        string partial,
        CancellationToken cancellationToken
    )
    {
        if (File.Exists(partial) && SnapshotFile.TryResume(partial, out var index, out var from))
        {
            try
            {
                var kept = await OpenAsync(client, index, cancellationToken).ConfigureAwait(false);
                if (await IsSameAsync(kept, partial, cancellationToken).ConfigureAwait(false))
                {
                    Console.Error.WriteLine($"continuing after {from} of {kept.Bytes} bytes");
                    return (from, kept);
                }

                kept.Dispose();
                Console.Error.WriteLine("starting again: this node has another copy");
            }
            catch (WetwareException gone)
            {
                Console.Error.WriteLine($"starting again: {gone.Message}");
            }
        }

        return (0, await OpenAsync(client, 0, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Two nodes may encode the same state differently.</summary>
    private static async Task<bool> IsSameAsync(RemoteBackup backup, string partial, CancellationToken cancellationToken)
    {
        var head = await backup.ReadAsync(0, HeadBytes, cancellationToken).ConfigureAwait(false);
        var own = new byte[head.Length];
        using var file = File.OpenHandle(partial);
        await RandomAccess.ReadAsync(file, own, 0, cancellationToken).ConfigureAwait(false);
        return head.AsSpan().SequenceEqual(own);
    }

    private static Task<RemoteBackup> OpenAsync(WetwareClient client, ulong index, CancellationToken cancellationToken) =>
        Answers.WithinAsync(
            s_storing,
            limit => client.KeepRunningAsync(() => client.Session.OpenBackupAsync(index, limit), limit),
            cancellationToken
        );

    private static async Task CopyAsync(
        RemoteBackup backup,
        long from,
        Stream output,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var progress = new ProgressLine();
        var started = TimeProvider.System.GetTimestamp();
        var coming = new Queue<Task<byte[]>>();
        var asked = from;
        for (var at = from; at < backup.Bytes; )
        {
            while (asked < backup.Bytes && coming.Count < PiecesAhead)
            {
                coming.Enqueue(backup.ReadAsync(asked, PieceBytes, cancellationToken));
                asked += PieceBytes;
            }

            var piece = await Answers
                .WithinAsync(timeout, limit => coming.Dequeue().WaitAsync(limit), cancellationToken)
                .ConfigureAwait(false);
            if (piece.Length != Math.Min(PieceBytes, backup.Bytes - at))
            {
                throw new CommandException("the node sent a part of the wrong size; start the backup again");
            }

            await output.WriteAsync(piece, cancellationToken).ConfigureAwait(false);
            at += piece.Length;
            progress.Show("copied", at, backup.Bytes, TimeProvider.System.GetElapsedTime(started));
        }
    }
}
