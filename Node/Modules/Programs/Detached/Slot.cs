using Wetware.Core;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Identifies one instance of a detached program (one that the cluster keeps running): by an index if the program has a fixed count of
/// instances, and otherwise by its node.
/// </summary>
internal readonly record struct Slot(StoredProgram Program, int Index, PeerId Node)
{
    public const string States = "state/";
    public const string Locks = "lock/";

    public bool HasLock => Program.Spec.Count > 0;

    /// <summary>
    /// The key of the instance's lock. It contains the program's name and not its id, so that a new program with the same name waits until
    /// the old one has stopped.
    /// </summary>
    public string LockKey => $"{Locks}{Program.Name} {Index}";

    public string StateKey => HasLock ? $"{States}{Program.Id:x16}/{Index}" : $"{States}{Program.Id:x16}/{NodeName.Of(Node)}";

    /// <summary>The instance's name in the registry of processes.</summary>
    public string Name => HasLock || !Program.Node.IsNone ? WithIndex(Program.Name) : $"{Program.Name}/{NodeName.Of(Node)}";

    /// <summary>
    /// The path of the instance's anchor (the named slot that holds its process), relative to its node; null if it has none.
    /// </summary>
    public string? Anchor => Program.Spec.Anchor.Length > 0 ? WithIndex(Program.Spec.Anchor) : null;

    private string WithIndex(string path) => Program.Spec.Count > 1 ? $"{path}/{Index}" : path;
}
