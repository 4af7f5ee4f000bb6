namespace Wetware.Client;

/// <summary>A change of a key.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="Key">The key; empty for a reset.</param>
/// <param name="Value">The new value; empty if there is none.</param>
/// <param name="Revision">The revision of the change. To continue later, watch from the next one.</param>
public sealed record KeyChange(KeyChangeKind Kind, string Key, ReadOnlyMemory<byte> Value, ulong Revision);
