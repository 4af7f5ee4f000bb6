using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// Sends a snapshot: determines the next part and when it can be sent. All transfers of a node share one rate. It has no clock and never
/// waits, so that the same code runs over connections and in virtual time.
/// </summary>
/// <param name="reader">The snapshot; disposed of with this.</param>
/// <param name="rate">The rate limit that all transfers of the node share.</param>
/// <param name="pieceBytes">The maximum size of a part in bytes.</param>
internal sealed class SnapshotSource(SnapshotReader reader, SnapshotRate rate, int pieceBytes = LogLimits.SnapshotChunkBytes) : IDisposable
{
    private long _at;

    public long Bytes => reader.Reference.Bytes;

    public uint Checksum => reader.Reference.Checksum;

    /// <summary>Whether all parts have been read.</summary>
    public bool IsDone => _at >= Bytes;

    /// <summary>
    /// Skips the bytes that the receiver already has from an earlier transfer. They need not end at a boundary of the stored snapshot's
    /// chunks.
    /// </summary>
    /// <param name="offset">
    /// The number of bytes that the receiver has. If it is invalid, nothing more is read, and the receiver deletes those bytes.
    /// </param>
    public void GoOnFrom(long offset) => _at = offset < 0 || offset > Bytes ? Bytes : offset;

    /// <summary>Charges the next part to the rate limit. Must be called once for each part.</summary>
    /// <returns>How long to wait before the part is read and sent.</returns>
    public TimeSpan Take(TimeSpan now) => rate.Take(NextBytes, now);

    /// <summary>Reads the next part.</summary>
    /// <returns>Valid until the next call.</returns>
    /// <exception cref="LogFormatException">The snapshot is damaged.</exception>
    public ReadOnlySpan<byte> Read()
    {
        var piece = reader.ReadChunk(_at)[..NextBytes];
        _at += piece.Length;
        return piece;
    }

    public void Dispose() => reader.Dispose();

    private int NextBytes =>
        (int)Math.Min(pieceBytes, Math.Min(Bytes - _at, LogLimits.SnapshotChunkBytes - (_at % LogLimits.SnapshotChunkBytes)));
}
