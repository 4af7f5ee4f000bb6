using System.Globalization;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Backups;

/// <summary>
/// Writes a backup to standard output. The command cannot know how many bytes the reader of that output has stored, so the user must give
/// that number to resume.
/// </summary>
internal sealed class PipeTarget(ulong id, long written) : IBackupTarget
{
    private long _written = written;

    public ulong Id { get; private set; } = id;

    public bool CanRewind => _written == 0;

    public string Advice =>
        $"to get the rest, run 'ww backup - --resume {Id:x16}:BYTES' against the same node, with the bytes that have arrived";

    /// <summary>Reads <c>ID:BYTES</c>; null if the text has another form.</summary>
    public static (ulong Id, long Bytes)? ParseResume(string? text) =>
        text?.Split(':') is [var left, var right]
        && ulong.TryParse(left, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id)
        && id != 0
        && long.TryParse(right, NumberStyles.AllowLeadingWhite, CultureInfo.InvariantCulture, out var bytes)
            ? (id, bytes)
            : null;

    public long Begin(RemoteBackup backup)
    {
        if (backup.Id != Id)
        {
            Id = backup.Id;
            // Print the id now: the user needs it to resume, and a command that is killed cannot print it later.
            Console.Error.WriteLine($"backup {Id:x16} of index {backup.Index}: {backup.Bytes} bytes");
        }

        return _written <= backup.Bytes ? _written : throw new CommandException($"--resume: the backup has only {backup.Bytes} bytes");
    }

    public ValueTask WriteAsync(byte[] piece, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _written += ProgramOutput.TryWriteRaw(piece) ? piece.Length : throw new IOException("the output was closed");
        return ValueTask.CompletedTask;
    }

    public bool End(RemoteBackup backup) => false;

    public void Dispose()
    {
        // Standard output stays open.
    }
}
