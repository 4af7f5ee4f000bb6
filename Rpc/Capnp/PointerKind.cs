namespace Wetware.Capnp;

/// <summary>The kind of object that a pointer refers to, after following any pointers between segments.</summary>
public enum PointerKind : byte
{
    /// <summary>Nothing.</summary>
    Null,

    /// <summary>A struct.</summary>
    Struct,

    /// <summary>A list, text or data.</summary>
    List,

    /// <summary>An entry of the message's capability table.</summary>
    Capability,
}
