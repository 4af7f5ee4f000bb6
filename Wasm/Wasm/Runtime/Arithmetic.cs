using System.Numerics;
using System.Runtime.CompilerServices;

namespace Wetware.Wasm.Runtime;

/// <summary>Integer division with WebAssembly's traps instead of the processor's, and other operations without an IL instruction.</summary>
internal static class Arithmetic
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int DivS(int a, int b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        if (b == -1 && a == int.MinValue)
        {
            throw Trap.Make(TrapKind.IntegerOverflow, context, function, offset);
        }

        return a / b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static uint DivU(uint a, uint b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        return a / b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int RemS(int a, int b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        return b == -1 ? 0 : a % b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static uint RemU(uint a, uint b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        return a % b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long DivS(long a, long b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        if (b == -1 && a == long.MinValue)
        {
            throw Trap.Make(TrapKind.IntegerOverflow, context, function, offset);
        }

        return a / b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong DivU(ulong a, ulong b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        return a / b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long RemS(long a, long b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        return b == -1 ? 0 : a % b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong RemU(ulong a, ulong b, InstanceContext context, int function, int offset)
    {
        if (b == 0)
        {
            throw Trap.Make(TrapKind.IntegerDivideByZero, context, function, offset);
        }

        return a % b;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int RotateLeft(int a, int count) => (int)BitOperations.RotateLeft((uint)a, count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int RotateRight(int a, int count) => (int)BitOperations.RotateRight((uint)a, count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long RotateLeft(long a, long count) => (long)BitOperations.RotateLeft((ulong)a, (int)count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long RotateRight(long a, long count) => (long)BitOperations.RotateRight((ulong)a, (int)count);

    /// <summary>
    /// Selects without a branch. Compilers that target WebAssembly emit select where a branch would be mispredicted, but the JIT does not
    /// create conditional moves in loops. This form has the shortest path from each operand to the result: two operations.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Select(int first, int second, int condition)
    {
        var mask = -(condition != 0 ? 1 : 0);
        return (first & mask) | (second & ~mask);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Select(long first, long second, int condition)
    {
        var mask = -(condition != 0 ? 1L : 0L);
        return (first & mask) | (second & ~mask);
    }

    /// <summary>
    /// Selects without a branch, by the sign of the 64-bit difference of two 32-bit numbers. Computing the mask from the sign takes half as
    /// many operations as computing it from a comparison.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SelectIfNegative(int first, int second, long difference)
    {
        var mask = (int)(difference >> 63);
        return (first & mask) | (second & ~mask);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SelectUnlessNegative(int first, int second, long difference) => SelectIfNegative(second, first, difference);

    /// <summary>Returns <c>first</c> if <c>value</c> is zero, and otherwise <c>second</c>, without a branch.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SelectIfZero(int first, int second, int value) => Select(second, first, value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SelectIfZero(int first, int second, long value) => Select(second, first, value != 0 ? 1 : 0);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long SelectIfZero(long first, long second, int value) => Select(second, first, value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long SelectIfZero(long first, long second, long value)
    {
        var mask = -(value != 0 ? 1L : 0L);
        return (second & mask) | (first & ~mask);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static T SelectAny<T>(T first, T second, int condition) => condition != 0 ? first : second;

    /// <summary>Subtracts the cost of instructions from the fuel (the guest's instruction budget) before they run.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Burn(InstanceContext context, long cost, int function, int offset)
    {
        var fuel = context.Fuel;
        if ((fuel.Left -= cost) < 0)
        {
            fuel.Left = 0;
            throw Trap.Make(TrapKind.FuelExhausted, context, function, offset);
        }
    }

    /// <summary>
    /// Charges a bulk instruction one unit of fuel for each byte or element. A negative <c>function</c> means that segments are being
    /// copied into a new instance, which costs no fuel.
    /// </summary>
    public static void BurnBulk(InstanceContext context, uint count, int function, int offset)
    {
        if (context.CountsFuel && function >= 0)
        {
            Burn(context, count, function, offset);
        }
    }

    /// <summary>
    /// The callee of an indirect call, after checking that the index is in the table, the element is not null, and the type matches.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static FuncRef Callee(object?[] elements, int index, long key, InstanceContext context, int function, int offset)
    {
        if ((uint)index >= (uint)elements.Length)
        {
            throw Trap.Make(TrapKind.UndefinedElement, context, function, offset);
        }

        var callee = Unsafe.As<FuncRef>(elements[index]) ?? throw Trap.Make(TrapKind.UninitializedElement, context, function, offset);
        if (callee.Key != key)
        {
            throw Trap.Make(TrapKind.IndirectCallTypeMismatch, context, function, offset);
        }

        return callee;
    }

    /// <summary>
    /// Like <see cref="Callee"/>, for function types that cannot be encoded as one number (a key), and so are compared in full.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static FuncRef LongCallee(object?[] elements, int index, int type, InstanceContext context, int function, int offset)
    {
        var callee = Callee(elements, index, -1, context, function, offset);
        if (!callee.Type.Equals(context.Instance!.Module.Definition.Types[type]))
        {
            throw Trap.Make(TrapKind.IndirectCallTypeMismatch, context, function, offset);
        }

        return callee;
    }
}
