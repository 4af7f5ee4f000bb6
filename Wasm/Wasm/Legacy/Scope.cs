namespace Wetware.Wasm.Legacy;

/// <summary>
/// A block of a function whose legacy exception handling (try, catch, delegate) is being translated, or the function itself.
/// </summary>
internal sealed class Scope(int opcode)
{
    public int Opcode => opcode;

    /// <summary>The handlers of a try, in order. A null tag catches everything.</summary>
    public List<(uint? Tag, bool IsRethrown)> Handlers { get; } = [];

    /// <summary>
    /// The innermost scope that receives an exception thrown in this scope's current body or handler: a try, a try_table, or the function.
    /// </summary>
    public Scope? Catcher { get; set; }

    /// <summary>Where a try that ends with delegate sends its exceptions.</summary>
    public Scope? Target { get; set; }

    public bool IsTarget { get; set; }

    /// <summary>The depth, in the translated code, of the block that is the target of branches to this scope.</summary>
    public int Label { get; set; }

    /// <summary>The depth of the new block that receives delegated exceptions.</summary>
    public int Landing { get; set; }

    /// <summary>The number of this scope's handlers whose translation has begun.</summary>
    public int Begun { get; set; }

    /// <summary>The local with the exception of the current handler; null if the handler does not rethrow it.</summary>
    public long? Local { get; set; }
}
