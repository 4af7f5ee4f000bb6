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

    /// <summary>A capability other than a program or a session, such as a channel.</summary>
    Capability,

    /// <summary>A session with the anchor's node.</summary>
    Session,
}
