using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Identity;
using Wetware.Host.Services.Queues.Local;
using Wetware.Queue;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Backup;

/// <summary>
/// A temporary folder for the files of a queue state that is loaded without a log. Data that cannot be written there stays in memory.
/// </summary>
internal sealed class ScratchFolder : IDisposable
{
    private readonly DirectoryInfo? _folder;
    private readonly PartStore? _parts;
    private volatile string? _failure;

    public ScratchFolder()
    {
        var cacheBytes = RuntimeOptions.Default.PayloadCacheBytes;
        try
        {
            _folder = Directory.CreateTempSubdirectory("ww-verify-");
            _parts = new PartStore(new DiskFileSystem(_folder.FullName));
            Payloads = PayloadFiles.In(_parts, cacheBytes, NullLogger.Instance, failed: reason => _failure = reason);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _failure = StorageFault.Explain(failure);
            Payloads = new PayloadOptions(cacheBytes, Open: null);
        }
    }

    public PayloadOptions Payloads { get; }

    /// <summary>Why writing to the folder has failed, and what to do; null if it has not failed.</summary>
    public string? Trouble =>
        _failure is { } reason
            ? $"the temporary folder {Path.GetTempPath()} is full or unusable ({reason}), so the index stays in memory; "
                + $"{(OperatingSystem.IsWindows() ? "TMP" : "TMPDIR")} names another one"
            : null;

    public void Dispose()
    {
        _parts?.Close();
        _folder?.Delete(recursive: true);
    }
}
