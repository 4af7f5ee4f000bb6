namespace Wetware.Raft.Log;

/// <summary>
/// Receives a snapshot in parts, and accepts it only if it is complete and equal to the sender's. It never waits, and does not depend on
/// the connection, so that the same code runs over a connection and in virtual time.
/// </summary>
/// <param name="writer">Stores the parts. Disposed with this object.</param>
/// <param name="size">The size that the sender announced.</param>
internal sealed class SnapshotReceiver(SnapshotWriter writer, long size) : IDisposable
{
    private bool _isOver;

    /// <summary>The offset from which the transfer continues. The bytes before it remain from an earlier transfer.</summary>
    public long From { get; } = writer.Bytes;

    /// <summary>Stores the next part of the snapshot.</summary>
    /// <returns>Why the part is rejected; null if it was stored.</returns>
    public string? Take(ReadOnlySpan<byte> piece)
    {
        if (_isOver)
        {
            return "the snapshot has ended";
        }

        if (writer.Bytes + piece.Length > size)
        {
            return "the snapshot is longer than announced";
        }

        writer.Write(piece);
        return null;
    }

    /// <summary>Called when the sender has sent everything. Completes the snapshot if it is correct, and deletes it otherwise.</summary>
    /// <param name="checksum">The sender's checksum of the whole snapshot.</param>
    /// <param name="snapshot">The stored snapshot.</param>
    /// <returns>Why the snapshot was deleted; null if it was stored.</returns>
    public string? End(uint checksum, out Snapshot? snapshot)
    {
        snapshot = null;
        if (_isOver)
        {
            return "the snapshot has ended";
        }

        _isOver = true;
        if (writer.Bytes == size && writer.Checksum == checksum)
        {
            snapshot = writer.Complete();
            return null;
        }

        // Discard a snapshot that does not match. Two leaders may have encoded the same snapshot differently, and the second may have
        // resumed the first one's transfer. If the mixed file were kept, every later transfer would fail too.
        var trouble =
            writer.Bytes == size
                ? "the snapshot's checksum is wrong"
                : $"the snapshot was announced with {size} bytes and has {writer.Bytes}";
        writer.Discard();
        return trouble;
    }

    /// <summary>Called when the sender has stopped. The stored parts remain, so that the transfer can continue.</summary>
    public void Dispose() => writer.Dispose();
}
