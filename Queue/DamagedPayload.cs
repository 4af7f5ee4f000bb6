namespace Wetware.Queue;

/// <summary>
/// A message, the value of a key, or a block of a packed queue (many small messages stored together) that one replica cannot read. These
/// fields identify it on every replica.
/// </summary>
/// <param name="Queue">The number of its queue, negated for a block; 0 for a value.</param>
/// <param name="Offset">The offset of the message, the number of the block, or the revision of the value.</param>
/// <param name="Key">The key of a value; otherwise empty.</param>
/// <param name="Name">Its name for people, such as "message 7 of queue 'jobs'".</param>
internal sealed record DamagedPayload(int Queue, ulong Offset, ReadOnlyMemory<byte> Key, string Name)
{
    /// <summary>Whether applying a command can require this payload. That is true only for the blocks of packed queues.</summary>
    public bool IsNeededByCommands => Queue < 0;

    /// <summary>
    /// Whether the payload is stored in a damaged or missing file, which it keeps in use. False once the payload is marked as lost.
    /// </summary>
    public bool IsInDamagedFile { get; init; }
}
