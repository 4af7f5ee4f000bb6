namespace Wetware.Client;

/// <summary>The kinds of values in an anchor (a named slot in a node's memory).</summary>
public enum AnchorKind
{
    /// <summary>No value.</summary>
    Empty,

    /// <summary>Bytes.</summary>
    Data,

    /// <summary>A running program.</summary>
    Process,

    /// <summary>Another capability.</summary>
    Capability,

    /// <summary>A session with the anchor's node.</summary>
    Session,
}
