using System.Globalization;
using Wetware.Client;
using Wetware.Core.Files;
using Wetware.Raft.Log;

namespace Wetware.Cli.Backups;

/// <summary>
/// Writes a backup to <c>FILE.ID.partial</c>, where ID is the backup's id. Renames it to <c>FILE</c> only when it is complete and verified.
/// </summary>
internal sealed class FileTarget : IBackupTarget
{
    private const string Suffix = ".partial";
    private const int IdChars = 16;

    /// <summary>
    /// A partial file that was last written longer ago than this is deleted instead of resumed. Without a limit, a scheduled backup could
    /// resume a backup that failed long ago, and deliver its outdated state.
    /// </summary>
    private static readonly TimeSpan s_resumedWithin = TimeSpan.FromMinutes(10);

    private readonly string _file;
    private FileStream? _output;

    public FileTarget(string file)
    {
        _file = Path.Exists(file) ? throw new CommandException($"{file} already exists; choose another name, or remove it") : file;
        var prefix = Path.GetFullPath(file) + ".";
        foreach (var found in Directory.EnumerateFiles(Path.GetDirectoryName(prefix)!, "*" + Suffix))
        {
            if (
                found.Length == prefix.Length + IdChars + Suffix.Length
                && found.StartsWith(prefix, StringComparison.Ordinal)
                && ulong.TryParse(found.AsSpan(prefix.Length, IdChars), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id)
            )
            {
                Id = id;
            }
        }

        if (Id != 0 && TimeProvider.System.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(Partial) > s_resumedWithin)
        {
            Console.Error.WriteLine($"starting again: {Partial} is older than {s_resumedWithin.TotalMinutes} minutes");
            File.Delete(Partial);
            Id = 0;
        }
    }

    public ulong Id { get; private set; }

    public bool CanRewind => true;

    public string Advice => $"run the same command again{(File.Exists(Partial) ? " to resume the backup" : "")}";

    private string Partial => $"{_file}.{Id:x16}{Suffix}";

    public long Begin(RemoteBackup backup)
    {
        Dispose();
        if (backup.Id != Id)
        {
            File.Delete(Partial);
            Id = backup.Id;
        }

        var from = File.Exists(Partial) ? SnapshotFile.CountValidBytes(Partial) : 0;
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.None,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        _output = FileLock.Take(new FileStream(Partial, options));
        _output.SetLength(from);
        return _output.Position = from;
    }

    public ValueTask WriteAsync(byte[] piece, CancellationToken cancellationToken) => _output!.WriteAsync(piece, cancellationToken);

    public bool End(RemoteBackup backup)
    {
        try
        {
            DiskSync.Sync(_output!);
        }
        catch (IOException)
        {
            // The sync failed. Delete the file, so that the next run does not resume from bytes that are only in the page cache.
            Dispose();
            File.Delete(Partial);
            throw;
        }

        Dispose();
        using (var written = SnapshotFile.Open(Partial))
        {
            written.Verify();
        }

        DiskSync.Rename(Partial, _file);
        return true;
    }

    public void Dispose() => _output?.Dispose();
}
