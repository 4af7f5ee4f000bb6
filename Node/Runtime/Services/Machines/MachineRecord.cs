using Wetware.Core;

namespace Wetware.Host.Services.Machines;

/// <summary>The entry of an application's state machine in the directory.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Group">Its Raft group, which never changes.</param>
/// <param name="Version">
/// The version that all members of its group have registered. Only nodes with this one or a higher one get a replica.
/// </param>
/// <param name="Switched">The version that its log has reached. Invariant: not above <paramref name="Version"/>.</param>
/// <param name="Revision">The revision of the entry; zero for a new one.</param>
internal sealed record MachineRecord(string Name, GroupId Group, int Version, int Switched, ulong Revision)
{
    /// <summary>Its name before a rename, which works too; null if there is none.</summary>
    public string? Former { get; init; }

    public bool Has(string name) => name == Name || name == Former;
}
