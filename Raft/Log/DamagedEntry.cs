namespace Wetware.Raft.Log;

/// <summary>What is left of an entry whose record fails its checksum.</summary>
/// <param name="Remains">The entry, with its payload as it is on the disk, including the damage.</param>
/// <param name="Syndrome">
/// The exclusive or of two CRC-32Cs: the one that was stored with the record, and the one computed from the record's damaged bytes. It
/// helps to locate the damage.
/// </param>
internal readonly record struct DamagedEntry(Entry Remains, uint Syndrome);
