namespace Wetware.Protocol.Routing;

/// <summary>How a <see cref="Condition"/> compares. The numbers are those on the wire.</summary>
public enum Relation
{
    /// <summary><c>=</c>: the same number, or a text that starts with the operand.</summary>
    Like = 0,

    /// <summary><c>==</c>: the same text.</summary>
    Equal = 1,

    /// <summary><c>!=</c>: not the same text. It also holds for a record without the label.</summary>
    NotEqual = 2,

    /// <summary><c>&lt;</c></summary>
    Below = 3,

    /// <summary><c>&lt;=</c></summary>
    AtMost = 4,

    /// <summary><c>&gt;</c></summary>
    Above = 5,

    /// <summary><c>&gt;=</c></summary>
    AtLeast = 6,
}
