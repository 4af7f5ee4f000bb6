using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Core.Files;

namespace Wetware.Cli.Export;

/// <summary>
/// An output file that is written under a temporary name, and renamed to its path when it is committed. Standard output, pipes and devices
/// are written directly.
/// </summary>
internal sealed class OutputFile : IDisposable
{
    public const string StandardOutput = "-";
    private const int BufferBytes = 64 << 10;
    private readonly FileStream? _file;
    private readonly string _target;
    private string? _temporary;

    /// <param name="path">The file. If it is a link, its target is replaced.</param>
    /// <param name="model">A file whose permissions are copied, if it exists; null to copy those of the replaced file.</param>
    /// <exception cref="IOException">The output file cannot be written, or another command is writing it.</exception>
    public OutputFile(string path, string? model = null)
    {
        _target = path;
        if (path == StandardOutput)
        {
            return;
        }

        var info = new FileInfo(path);
        _target = (info.LinkTarget is null ? info : info.ResolveLinkTarget(returnFinalTarget: true)!).FullName;
        if (Path.Exists(_target) || _target.StartsWith("/proc/", StringComparison.Ordinal))
        {
            _file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, BufferBytes);
            if (!_file.CanSeek || Path.GetDirectoryName(_target) == "/dev")
            {
                return;
            }

            _file.Dispose();
        }

        if (!Directory.Exists(Path.GetDirectoryName(_target)))
        {
            throw new DirectoryNotFoundException($"the folder of {path} does not exist");
        }

        // The temporary name is always the same. So a second command cannot write the same output concurrently, and the next run reuses the
        // file that a killed run has left.
        _temporary = Hidden(_target, "new");
        if (new FileInfo(_temporary).LinkTarget is not null)
        {
            File.Delete(_temporary);
        }

        _file = FileLock.Take(new FileStream(_temporary, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, BufferBytes));
        _file.SetLength(0);
        if (!OperatingSystem.IsWindows() && File.Exists(model ?? _target))
        {
            File.SetUnixFileMode(_file.SafeFileHandle, File.GetUnixFileMode(model ?? _target));
        }

        IsAtomic = true;
    }

    public bool IsAtomic { get; }

    /// <summary>The path of the file that is replaced, with symbolic links resolved.</summary>
    public string Target => _target;

    /// <summary>The stream of the file. Do not use it if the output is standard output.</summary>
    public Stream Stream => _file!;

    /// <summary>The path of a hidden file with the given extension, in the same folder as <c>path</c>.</summary>
    public static string Hidden(string path, string extension) =>
        Path.Join(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}.{extension}");

    public void Write(string text) => Write(Encoding.UTF8.GetBytes(text));

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (_file is not null)
        {
            _file.Write(bytes);
        }
        else if (!ProgramOutput.TryWriteRaw(bytes))
        {
            throw new BrokenPipeException();
        }
    }

    /// <summary>Syncs the file, and renames it to its final name plus <c>suffix</c>. With a suffix, the earlier file is kept.</summary>
    public void Commit(string suffix = "")
    {
        _file?.Flush();
        if (_temporary is not null)
        {
            DiskSync.Sync(_file!);
            _file!.Dispose();
            DiskSync.Replace(_temporary, _target + suffix);
            _temporary = null;
            DiskSync.SyncParent(_target);
        }
    }

    public void Dispose()
    {
        try
        {
            _file?.Dispose();
        }
        finally
        {
            if (_temporary is not null)
            {
                File.Delete(_temporary);
            }
        }
    }
}
