using System.Security.Cryptography;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Parts = Wetware.Protocol.Wire.Consensus.Parts;

namespace Wetware.Host.Consensus.Links;

/// <summary>Serves a snapshot to a <see cref="PartsDownload"/>. It reads on the thread pool, because the connection carries heartbeats.</summary>
/// <param name="reader">The snapshot, which is disposed of with this object.</param>
/// <param name="throttle">Waits until so many bytes may be sent.</param>
internal sealed class PartsServer(SnapshotReader reader, Func<int, CancellationToken, Task> throttle) : Parts.IServer, IDisposable
{
    /// <summary>The most bytes in one answer.</summary>
    public const int PieceBytes = 256 << 10;

    // Serializes reads, because the reader has a single buffer.
    private readonly Lock _gate = new();
    private readonly byte[] _rows = reader.Table.Encode();
    private long _sentBytes;

    public long SentBytes => Volatile.Read(ref _sentBytes);

    public ValueTask TableAsync(CallContext<Parts.TableParams.Reader, Parts.TableResults.Builder> call)
    {
        var rest = _rows.AsSpan((int)Math.Min(call.Params.From, _rows.Length));
        call.Results.SetRows(rest[..Math.Min(rest.Length, PieceBytes)]);
        return ValueTask.CompletedTask;
    }

    public async ValueTask HashAsync(CallContext<Parts.HashParams.Reader, Parts.HashResults.Builder> call)
    {
        var part = reader.Table.Locate((long)call.Params.Position).Part ?? throw new RpcException("the snapshot has no part there");
        await UseReaderAsync(() => call.Results.SetSha256(SHA256.HashData(reader.ReadPart(part)))).ConfigureAwait(false);
    }

    public async ValueTask ReadAsync(CallContext<Parts.ReadParams.Reader, Parts.ReadResults.Builder> call)
    {
        var position = (long)Math.Min(call.Params.Position, (ulong)reader.Reference.Bytes);
        var count = (int)Math.Min(Math.Min(call.Params.Count, PieceBytes), reader.Reference.Bytes - position);
        await throttle(count, call.Cancellation).ConfigureAwait(false);
        await UseReaderAsync(() => reader.Read(position, call.Results.InitBytes(count).Span)).ConfigureAwait(false);
        Interlocked.Add(ref _sentBytes, count);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            reader.Dispose();
        }
    }

    private Task UseReaderAsync(Action use) =>
        Task.Run(() =>
        {
            lock (_gate)
            {
                use();
            }
        });
}
