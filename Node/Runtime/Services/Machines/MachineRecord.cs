using Wetware.Core;

namespace Wetware.Host.Services.Machines;

/// <summary>The entry of an application's state machine in the directory.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Group">Its Raft group, which never changes.</param>
/// <param name="Version">
/// The version that all members of its group have registered. Only nodes with this one or a higher one get a replica.
/// </param>
/// <param name="Switched">
/// The version to which an entry in its log has switched the replicas; zero until the machine has started. Invariant: not above
/// <paramref name="Version"/>.
/// </param>
/// <param name="Revision">The revision of the key that stores this record; zero if it is not stored yet.</param>
internal sealed record MachineRecord(string Name, GroupId Group, int Version, int Switched, ulong Revision)
{
    /// <summary>Its name before a rename, under which it can still be called and registered; null if there is none.</summary>
    public string? Former { get; init; }

    public bool Has(string name) => name == Name || name == Former;
}
