using Wetware.Host.Consensus;
using Wetware.Host.Services.Blobs;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>The part of a backup with the pinned blobs. It shares the rate limit of the other parts.</summary>
internal sealed class BlobBackupServer(Backups backups, BlobArchive archive) : Wire.Backup.IServer
{
    private readonly BackupAttachment _file = new(archive.Data);

    public ulong Size => (ulong)_file.FileBytes;

    public async ValueTask ReadAsync(CallContext<Wire.Backup.ReadParams.Reader, Wire.Backup.ReadResults.Builder> call)
    {
        var offset = Math.Min(call.Params.Offset, Size);
        var count = (int)Math.Min(Math.Min(call.Params.Count, Consensus.Limits.BackupPieceBytesMax), Size - offset);
        await backups.ThrottleAsync(count, call.Cancellation).ConfigureAwait(false);
        var (start, bytes) = _file.DataFor((long)offset, count);
        var data = await archive.ReadAsync(start, bytes, call.Cancellation).ConfigureAwait(false);
        _file.Frame((long)offset, data, call.Results.InitBytes(count).Span);
    }
}
