using Wetware.Rpc;

namespace Wetware.Fuzz.Rpc;

/// <summary>A reference that is stored in a vat of the model.</summary>
/// <param name="capability">The capability. Whoever drops this reference disposes of it.</param>
/// <param name="id">Unique for each reference of a model.</param>
internal sealed class ModelReference(Capability capability, ulong id)
{
    public Capability Capability => capability;

    public ulong Id => id;

    /// <summary>The number of the next call through it.</summary>
    public ulong Next { get; set; }

    /// <summary>Whether the reference is resolved to a living object.</summary>
    public bool IsSettled => capability.IsSettled && capability.Error is null;
}
