namespace Wetware.Raft.Log;

/// <summary>
/// A piece of a log's metadata: the identity file, a slot of the state file, or the record of a group's vote. Any thread can verify it
/// while the log stays in use. The open log has a copy in memory. Damage is repaired from that copy.
/// </summary>
internal sealed class StoredMetadata
{
    private readonly DiskHealth _health;
    private readonly Func<bool> _isIntact;
    private readonly Func<bool> _tryRewrite;

    internal StoredMetadata(string name, DiskHealth health, Func<bool> isIntact, Func<bool> tryRewrite) =>
        (Name, _health, _isIntact, _tryRewrite) = (name, health, isIntact, tryRewrite);

    /// <summary>A description of this piece of metadata, for messages.</summary>
    public string Name { get; }

    /// <summary>
    /// Reads the metadata from the disk, and returns whether it is damaged. A concurrent write can look like damage, so
    /// <see cref="Repair"/> reads it again.
    /// </summary>
    public bool IsDamaged()
    {
        try
        {
            return !_isIntact();
        }
        catch (IOException)
        {
            // An unreadable sector counts as damage.
            return true;
        }
        catch (ObjectDisposedException)
        {
            // The log has closed the file because it is no longer needed. That is not damage.
            return false;
        }
    }

    /// <summary>
    /// Writes the metadata again if it is damaged. A vote is durable after the next flush. Must be called on the log's thread, and not
    /// during <see cref="WriteAheadLog.RaiseFormat"/>.
    /// </summary>
    /// <returns>
    /// Whether it was written. False if it is intact, if the log is rewriting the state file anyway, or if a newer vote may have been lost.
    /// </returns>
    /// <exception cref="DiskFullException">There is no room. The log continues.</exception>
    /// <exception cref="LogFailedException">The disk failed, and the log has stopped.</exception>
    public bool Repair()
    {
        _health.ThrowIfFailed();
        try
        {
            return IsDamaged() && _tryRewrite();
        }
        catch (IOException failure)
        {
            throw _health.Fail(failure);
        }
    }
}
