namespace Wetware.Testing;

/// <summary>What <see cref="BackupReplay.Run"/> has checked.</summary>
/// <param name="Loaded">The number of commands that the state machine's snapshot in the backup includes.</param>
/// <param name="Replayed">The number of commands after that snapshot, which the new build has applied.</param>
/// <param name="Compared">
/// The number of replayed commands whose results were compared with the cluster's. It is 0 for a backup below cluster level 4 (the version
/// of the data format).
/// </param>
public sealed record BackupReplaySummary(long Loaded, long Replayed, long Compared);
