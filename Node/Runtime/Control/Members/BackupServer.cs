using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>
/// A copy of a group's state that a client reads in parts. The snapshot reader is given back to <c>Backups</c> when the last reference is
/// released.
/// </summary>
internal sealed class BackupServer(Backups backups, GroupId group, SnapshotReader reader) : Wire.Backup.IServer, IDisposable
{
    // Serializes reads, because the snapshot reader has a single buffer.
    private readonly Lock _gate = new();

    /// <summary>Whether the client reads only the data of the snapshot, and not a file with its header and checksums.</summary>
    public bool IsBare { get; init; }

    public async ValueTask ReadAsync(CallContext<Wire.Backup.ReadParams.Reader, Wire.Backup.ReadResults.Builder> call)
    {
        var size = (ulong)(IsBare ? reader.Reference.Bytes : reader.FileBytes);
        var offset = Math.Min(call.Params.Offset, size);
        var count = Math.Min(Math.Min(call.Params.Count, Consensus.Limits.BackupPieceBytesMax), size - offset);
        await backups.ThrottleAsync((int)count, call.Cancellation).ConfigureAwait(false);
        Read(call, offset, (int)count);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            backups.Return(reader, group);
        }
    }

    private void Read(CallContext<Wire.Backup.ReadParams.Reader, Wire.Backup.ReadResults.Builder> call, ulong offset, int count)
    {
        var bytes = call.Results.InitBytes(count).Span;
        lock (_gate)
        {
            if (IsBare)
            {
                reader.Read((long)offset, bytes);
            }
            else
            {
                Invariant.Check(reader.ReadFile(bytes, (long)offset) == count);
            }
        }
    }
}
