using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Host.Services.Queues;
using Wetware.Queue;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Backup;

/// <summary>A temporary folder for a machine that has no log. If no folder can be made, the machine keeps everything in memory.</summary>
internal sealed class ScratchFolder : IDisposable
{
    private readonly DirectoryInfo? _folder;
    private readonly PartStore? _parts;

    public ScratchFolder()
    {
        var cacheBytes = WetwareOptions.Default.PayloadCacheBytes;
        try
        {
            _folder = Directory.CreateTempSubdirectory("ww-verify-");
            _parts = new PartStore(new DiskFileSystem(_folder.FullName));
            Payloads = PayloadFiles.In(_parts, cacheBytes, NullLogger.Instance);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Payloads = new PayloadOptions(cacheBytes, Open: null);
        }
    }

    public PayloadOptions Payloads { get; }

    public void Dispose()
    {
        _parts?.Close();
        _folder?.Delete(recursive: true);
    }
}
