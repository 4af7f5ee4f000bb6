using Wetware.Core;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Members;

/// <summary>The copies of several groups, one after another. They are released with it.</summary>
internal sealed class JoinedBackup(IReadOnlyList<(Wire.Backup.Client Copy, ulong Size)> parts) : Wire.Backup.IServer, IDisposable
{
    public ulong Size { get; } = parts.Aggregate(0UL, static (sum, part) => sum + part.Size);

    public async ValueTask ReadAsync(CallContext<Wire.Backup.ReadParams.Reader, Wire.Backup.ReadResults.Builder> call)
    {
        var offset = Math.Min(call.Params.Offset, Size);
        var (count, done) = (Math.Min(Math.Min(call.Params.Count, Consensus.Limits.BackupPieceBytesMax), Size - offset), 0UL);
        _ = call.Results.InitBytes((int)count);
        foreach (var (copy, size) in parts)
        {
            if (offset < size && done < count)
            {
                var wanted = Math.Min(size - offset, count - done);
                using var answer = copy.Read(offset, (uint)wanted, call.Cancellation);
                var piece = await answer.ConfigureAwait(false);
                piece.Bytes.Span[..(int)wanted].CopyTo(call.Results.Bytes.Span[(int)done..]);
                done += wanted;
            }

            offset -= Math.Min(offset, size);
        }

        Invariant.Check(done == count);
    }

    public void Dispose()
    {
        foreach (var (copy, _) in parts)
        {
            copy.Dispose();
        }
    }
}
