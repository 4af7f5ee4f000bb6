using Wetware.Core;

namespace Wetware.Host.Services.Detached;

/// <summary>The place of one instance: an index below the count of its program, or else a node.</summary>
internal readonly record struct Slot(StoredProgram Program, int Index, PeerId Node)
{
    public const string States = "state/";
    public const string Locks = "lock/";

    public bool HasLock => Program.Spec.Count > 0;

    /// <summary>It does not have the program's id, so that a new program with the same name waits for the old one.</summary>
    public string LockKey => $"{Locks}{Program.Name} {Index}";

    public string StateKey => HasLock ? $"{States}{Program.Id:x16}/{Index}" : $"{States}{Program.Id:x16}/{NodeName.Of(Node)}";

    /// <summary>Its name in the registry of processes.</summary>
    public string Name => HasLock || !Program.Node.IsNone ? WithIndex(Program.Name) : $"{Program.Name}/{NodeName.Of(Node)}";

    /// <summary>The path below its node; null if it has no anchor.</summary>
    public string? Anchor => Program.Spec.Anchor.Length > 0 ? WithIndex(Program.Spec.Anchor) : null;

    private string WithIndex(string path) => Program.Spec.Count > 1 ? $"{path}/{Index}" : path;
}
