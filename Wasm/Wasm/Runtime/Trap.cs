using System.Runtime.CompilerServices;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// The methods that emitted code calls to trap. They take the running instance, the function's index and the instruction's offset. Most
/// return the exception. The emitted code throws it, so that the JIT treats the path as cold and saves no registers for it.
/// </summary>
internal static class Trap
{
    /// <summary>Returns the trap for the <c>unreachable</c> instruction. The emitted code throws it.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Exception Unreachable(InstanceContext context, int function, int offset) =>
        Make(TrapKind.Unreachable, context, function, offset);

    /// <summary>
    /// Called when a frame reaches below the current stack limit, to enlarge the guest's share of the stack. Returns false if the guest is
    /// stopped, and must return.
    /// </summary>
    /// <exception cref="TrapException">The guest has used its whole stack.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static bool Deepen(nuint address, InstanceContext context, int function, int offset) =>
        Yield(context)
        && (context.Store!.TryGrowStack(address) ? Yield(context) : throw Make(TrapKind.CallStackExhausted, context, function, offset));

    /// <summary>Waits until the guest has a time slice. Returns false if the guest is stopped and must return.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static bool Yield(InstanceContext context) => context.Store?.Yield() ?? false;

    /// <summary>
    /// Called by each frame of a stopped guest before it returns. The frames return normally, because unwinding by exception would take
    /// microseconds per frame.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static unsafe void Halt(InstanceContext context, int function, int offset)
    {
        byte here;
        context.StoppedAt = (nuint)(&here);
        if (context.Store is { IsHalted: false } store)
        {
            var module = context.Instance!.Module;
            store.Halt(store.StoppedTrap(function, module.NameOf(function), module.Definition.Origin(offset)));
        }
    }

    /// <summary>
    /// The exception filter around a host function. If the guest is stopped, the exception is caught, and thrown again after the guest's
    /// frames have returned.
    /// </summary>
    public static bool Defers(object thrown, InstanceContext context) => thrown is Exception && context.Store?.StopReason is not null;

    public static void Defer(object thrown, InstanceContext context) => context.Store!.Halt((Exception)thrown);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static TrapException Make(TrapKind kind, InstanceContext? context, int function, int offset) =>
        context?.Instance?.Module is { } module
            ? new(kind, function, module.NameOf(function), module.Definition.Origin(offset))
            : new(kind, function, $"function {function}", offset);
}
