using System.Runtime.CompilerServices;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// The methods that emitted code calls to trap. They take the running instance, the function's index and the instruction's offset. Each
/// returns the exception. The caller throws it, so that the JIT knows the path as cold and saves no registers for it.
/// </summary>
internal static class Trap
{
    /// <summary>For <c>unreachable</c>. The block in emitted code ends with a throw.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Exception Unreachable(InstanceContext context, int function, int offset) =>
        Make(TrapKind.Unreachable, context, function, offset);

    /// <summary>
    /// Called when a function start exceeded the stack limit, or a loop found the interrupt flag. Returns the exception for the actual
    /// reason.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static unsafe Exception Stopped(InstanceContext context, int function, int offset)
    {
        byte here;
        context.StoppedAt = (nuint)(&here);
        var reason = Volatile.Read(ref context.Interrupt);
        return Make(reason == 0 ? TrapKind.CallStackExhausted : (TrapKind)(reason - 1), context, function, offset);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static TrapException Make(TrapKind kind, InstanceContext? context, int function, int offset) =>
        new(kind, function, context?.Instance?.Module.NameOf(function) ?? $"function {function}", offset);
}
