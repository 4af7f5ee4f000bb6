namespace Wetware.Raft.Log;

/// <summary>Identifies a part, which is an immutable data file that snapshots share, and says what it must contain.</summary>
/// <param name="Number">The number of the file.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Checksum">CRC-32C of its content.</param>
internal readonly record struct PartReference(ulong Number, int Bytes, uint Checksum);
