using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// A guest trapped. Its store can still be inspected, and other functions can be called, unless the store was stopped, as by an interrupt
/// or its time limit.
/// </summary>
internal sealed class TrapException : Exception
{
    /// <summary>The largest number of frames in a trace.</summary>
    public const int GuestFramesMax = 64;

    private IReadOnlyList<string>? _frames;

    internal TrapException(TrapKind kind, int function, string name, int offset, Exception? inner = null, string? what = null)
        : base($"{what ?? Describe(kind)} in {name}" + (offset > 0 ? $" at byte {offset}" : string.Empty), inner)
    {
        Kind = kind;
        Function = function;
        FunctionName = name;
        Offset = offset;
    }

    /// <summary>Why the guest trapped.</summary>
    public TrapKind Kind { get; }

    /// <summary>The index of the function that trapped; -1 if there is none.</summary>
    public int Function { get; }

    /// <summary>The function's name from the module's name section, or a name with its number.</summary>
    public string FunctionName { get; }

    /// <summary>
    /// The offset of the instruction in the module. For a stopped guest, and in the managed engine for an out-of-bounds load or store in
    /// the first memory, the offset of the function's code. 0 if no instruction is the cause.
    /// </summary>
    public int Offset { get; }

    /// <summary>
    /// The active guest functions, innermost first, at most <see cref="GuestFramesMax"/>. The JIT may have inlined small ones into their
    /// callers.
    /// </summary>
    public IReadOnlyList<string> GuestFrames
    {
        get => _frames ??= Trace();
        internal init => _frames = value;
    }

    /// <summary>The guest exception that this trap carries; null for a real trap, which no guest can catch.</summary>
    internal Thrown? Thrown { get; init; }

    /// <summary>
    /// The stack trace. If the JIT replaced the last call by a jump, the .NET trace omits the function that trapped, so its name is
    /// inserted.
    /// </summary>
    private List<string> Trace()
    {
        var names = GuestTrace.Names(InnerException ?? this);
        if (Function >= 0 && (names.Count == 0 || names[0] != FunctionName))
        {
            names.Insert(0, FunctionName);
        }

        return names;
    }

    private static string Describe(TrapKind kind) =>
        kind switch
        {
            TrapKind.Unreachable => "unreachable",
            TrapKind.MemoryOutOfBounds => "out of bounds memory access",
            TrapKind.TableOutOfBounds => "out of bounds table access",
            TrapKind.UndefinedElement => "undefined element",
            TrapKind.UninitializedElement => "uninitialized element",
            TrapKind.IndirectCallTypeMismatch => "indirect call type mismatch",
            TrapKind.IntegerDivideByZero => "integer divide by zero",
            TrapKind.IntegerOverflow => "integer overflow",
            TrapKind.InvalidConversionToInteger => "invalid conversion to integer",
            TrapKind.CallStackExhausted => "call stack exhausted",
            TrapKind.Interrupted => "interrupted",
            TrapKind.TimeExhausted => "time exhausted",
            _ => "fuel exhausted",
        };
}
