namespace Wetware.Linearizability;

/// <summary>The kinds of calls in the built-in models.</summary>
public enum Verb
{
    /// <summary>Reads a register, a key of a map, a counter or a whole set.</summary>
    Read,

    /// <summary>Writes a register or a key of a map.</summary>
    Write,

    /// <summary>Writes a register or a key of a map if it has an expected value.</summary>
    CompareAndSwap,

    /// <summary>Appends to the text of a key.</summary>
    Append,

    /// <summary>Adds to a set or a counter.</summary>
    Add,

    /// <summary>Removes from a set or a map.</summary>
    Remove,

    /// <summary>Asks whether a set has an element.</summary>
    Contains,

    /// <summary>Adds to the end of a queue.</summary>
    Enqueue,

    /// <summary>Takes from the start of a queue.</summary>
    Dequeue,

    /// <summary>Takes a lock.</summary>
    Acquire,

    /// <summary>Frees a lock.</summary>
    Release,
}
