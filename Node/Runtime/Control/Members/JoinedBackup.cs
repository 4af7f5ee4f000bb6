using Wetware.Core;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>Serves the backups of all Raft groups, concatenated into one file. Disposing it releases them.</summary>
internal sealed class JoinedBackup(IReadOnlyList<BackupCopy> parts, ulong id, KeptBackup kept) : Wire.Backup.IServer, IDisposable
{
    public ulong Size { get; } = parts.Aggregate(0UL, static (sum, part) => sum + part.Size);

    public async ValueTask ReadAsync(CallContext<Wire.Backup.ReadParams.Reader, Wire.Backup.ReadResults.Builder> call)
    {
        kept.Renew(id);
        try
        {
            await CopyAsync(call).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (!call.Cancellation.IsCancellationRequested)
        {
            kept.Forget(id);
            // Wrap the failure, so that the client does not take the loss of another member for the loss of its own connection.
            throw new WetwareException(FailureReason.Unavailable, $"the copy of a group is lost: {failure.Message}");
        }
    }

    public ValueTask FinishAsync(CallContext<Wire.Backup.FinishParams.Reader, Wire.Backup.FinishResults.Builder> call)
    {
        kept.Forget(id);
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        foreach (var part in parts)
        {
            part.Dispose();
        }
    }

    private async Task CopyAsync(CallContext<Wire.Backup.ReadParams.Reader, Wire.Backup.ReadResults.Builder> call)
    {
        var offset = Math.Min(call.Params.Offset, Size);
        var count = Math.Min(Math.Min(call.Params.Count, Consensus.Limits.BackupPieceBytesMax), Size - offset);
        var done = 0UL;
        foreach (var (copy, size, _, _) in parts)
        {
            if (offset < size && done < count)
            {
                var wanted = Math.Min(size - offset, count - done);
                using var answer = copy.Read(offset, (uint)wanted, call.Cancellation);
                var piece = await answer.ConfigureAwait(false);
                // Allocate the answer only after the first piece has arrived, so that calls that wait for the rate limit hold no memory.
                var bytes = done == 0 ? call.Results.InitBytes((int)count) : call.Results.Bytes;
                piece.Bytes.Span[..(int)wanted].CopyTo(bytes.Span[(int)done..]);
                done += wanted;
            }

            offset -= Math.Min(offset, size);
        }

        Invariant.Check(done == count);
    }
}
