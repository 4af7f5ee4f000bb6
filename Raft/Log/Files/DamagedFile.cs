using Wetware.Core;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// A snapshot file, or a part (an immutable data file that snapshots share), that could not be read or failed its checksum.
/// </summary>
/// <param name="Name">The name of the file.</param>
/// <param name="Reason">What is wrong with the file, as text for an operator.</param>
internal sealed record DamagedFile(string Name, string Reason)
{
    /// <summary>Whether no stored snapshot referred to the file when the damage was found. Then a restart rebuilds its content.</summary>
    public bool CanBeRebuilt { get; init; }

    /// <summary>The Raft groups whose stored snapshots need the file now.</summary>
    public IReadOnlyList<GroupId> Groups { get; init; } = [];
}
