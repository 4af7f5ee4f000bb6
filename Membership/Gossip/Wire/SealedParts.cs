namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// The signed records and messages in a gossip packet, as slices of that packet. Their signatures have not been verified.
/// </summary>
internal sealed class SealedParts
{
    internal List<ReadOnlyMemory<byte>> Records { get; } = [];

    internal List<ReadOnlyMemory<byte>> Messages { get; } = [];

    /// <summary>One entry per record of a peer exchange; empty if only the record's id was sent.</summary>
    internal List<ReadOnlyMemory<byte>> Samples { get; } = [];

    internal void Clear()
    {
        Records.Clear();
        Messages.Clear();
        Samples.Clear();
    }
}
