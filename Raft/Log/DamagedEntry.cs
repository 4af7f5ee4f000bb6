namespace Wetware.Raft.Log;

/// <summary>What is left of an entry whose record fails its checksum.</summary>
/// <param name="Remains">The entry with the bytes that are stored now.</param>
/// <param name="Syndrome">The exclusive or of two CRC-32Cs: that of the original bytes, and that of the stored bytes.</param>
public readonly record struct DamagedEntry(Entry Remains, uint Syndrome);
