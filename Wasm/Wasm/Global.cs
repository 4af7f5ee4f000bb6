using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Wetware.Core;

namespace Wetware.Wasm;

/// <summary>
/// A global variable. A numeric value is stored in a 16-byte slot, which emitted code accesses by address. A reference is stored in a
/// field.
/// </summary>
internal sealed unsafe class Global
{
    internal const int SlotBytes = 16;

    /// <summary>The pinned array that contains the slot.</summary>
    private readonly byte[] _home;

    /// <summary>The address of a global with a numeric type. Invariant: points into <see cref="_home"/>.</summary>
    internal readonly byte* Slot;

    /// <summary>The value of a global with a reference type.</summary>
    internal object? Reference;

    internal Global(GlobalType type, byte[] home, int index)
    {
        // Compiled code uses the address of the slot, so the array must be pinned.
        Invariant.Check((index + 1) * SlotBytes <= home.Length);
        Type = type;
        _home = home;
        Slot = (byte*)Unsafe.AsPointer(ref home[index * SlotBytes]);
    }

    /// <summary>Creates a global that guests can import.</summary>
    public Global(GlobalType type, Value initial)
        : this(type, GC.AllocateArray<byte>(SlotBytes, pinned: true), 0) => Write(initial);

    /// <summary>Its type, and whether it can change.</summary>
    public GlobalType Type { get; }

    /// <summary>The current value.</summary>
    public Value Value
    {
        get => Read();
        set
        {
            if (!Type.Mutable)
            {
                throw new InvalidOperationException("the global is immutable");
            }

            Write(value);
        }
    }

    internal void Write(Value value)
    {
        if (value.Type != Type.Type)
        {
            throw new ArgumentException($"a {Type.Type} is wanted, not a {value.Type}", nameof(value));
        }

        Invariant.Check(_home.Length > 0);
        if (Type.Type is ValType.FuncRef or ValType.ExternRef or ValType.ExnRef)
        {
            Reference = value.AsExtern();
        }
        else
        {
            Unsafe.WriteUnaligned(Slot, value.AsV128());
        }
    }

    private Value Read() =>
        Type.Type switch
        {
            ValType.I32 => Value.From(Unsafe.ReadUnaligned<int>(Slot)),
            ValType.I64 => Value.From(Unsafe.ReadUnaligned<long>(Slot)),
            ValType.F32 => Value.FromF32Bits(Unsafe.ReadUnaligned<uint>(Slot)),
            ValType.F64 => Value.FromF64Bits(Unsafe.ReadUnaligned<ulong>(Slot)),
            ValType.V128 => Value.From(Unsafe.ReadUnaligned<Vector128<byte>>(Slot)),
            _ => Value.FromReference(Reference, Type.Type),
        };
}
