using Wetware.Core;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// One anchor, also called a register: a named slot in a tree that holds data or a capability. Guarded by the lock of its
/// <see cref="AnchorTree"/>.
/// </summary>
internal sealed class AnchorNode(string name, AnchorNode? parent, PeerId account = default)
{
    public string Name { get; } = name;

    public AnchorNode? Parent { get; } = parent;

    public int Depth { get; } = parent is null ? 0 : parent.Depth + 1;

    /// <summary>The names from the root down to this register, joined by slashes, without a slash at the start.</summary>
    public string Path { get; } = parent is null or { Depth: 0 } ? name : $"{parent.Path}/{name}";

    /// <summary>The account that created the register, and is charged for it.</summary>
    public PeerId Account { get; } = account;

    /// <summary>The memory of the name and the path, in bytes.</summary>
    public long NameBytes => (Name.Length + Path.Length) * sizeof(char);

    public SortedDictionary<string, AnchorNode> Children { get; } = [with(StringComparer.Ordinal)];

    /// <summary>The number of references to the register.</summary>
    public int Holders { get; set; }

    public Register Value { get; set; }

    /// <summary>If the value is a process: cancels the wait that empties the register when that process ends.</summary>
    public CancellationTokenSource? Watch { get; set; }

    /// <summary>The version of the value; 0 if nothing was ever stored.</summary>
    public ulong Version { get; set; }

    /// <summary>Whether the register can be removed without losing anything.</summary>
    public bool IsIdle => Holders == 0 && Children.Count == 0 && Value.IsNull && Parent is not null;
}
