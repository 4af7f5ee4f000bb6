using Wetware.Compiler.Model;

namespace Wetware.Compiler.Semantics;

/// <summary>A value with its type.</summary>
internal sealed record Constant(SchemaType Type, SchemaValue Value)
{
    /// <summary>The number, if it is an integer.</summary>
    public Int128? Integer =>
        !Type.IsInteger ? null
        : Type.Range.Min < 0 ? (long)(Value.Bits << (64 - Type.Bits)) >> (64 - Type.Bits)
        : (Int128)Value.Bits;

    private double? Number =>
        Type.Kind switch
        {
            TypeKind.Float32 => BitConverter.UInt32BitsToSingle((uint)Value.Bits),
            TypeKind.Float64 => BitConverter.UInt64BitsToDouble(Value.Bits),
            _ => (double?)Integer,
        };

    public static Constant Of(TypeKind kind, ulong bits = 0, byte[]? bytes = null) => new(new(kind), new(kind, bits, bytes));

    public static Constant Of(double number) => Of(TypeKind.Float64, BitConverter.DoubleToUInt64Bits(number));

    public static Constant Of(SchemaType type, byte[] segment) => new(type, new(type.Kind, 0, segment));

    /// <summary>The value converted to the wanted type; null if it is not valid for that type.</summary>
    public SchemaValue? As(SchemaType wanted) =>
        wanted.Kind switch
        {
            _ when wanted.IsInteger => Integer is { } n && n >= wanted.Range.Min && n <= wanted.Range.Max
                ? new(wanted.Kind, (ulong)n & (ulong.MaxValue >> (64 - wanted.Bits)), null)
                : null,
            TypeKind.Float32 when Number is { } n => new(wanted.Kind, BitConverter.SingleToUInt32Bits((float)n), null),
            TypeKind.Float64 when Number is { } n => Of(n).Value,
            TypeKind.AnyPointer
                when (wanted.Any, Type.Kind)
                    is
                        (AnyKind.Anything or AnyKind.Struct, TypeKind.Struct)
                        or
                        (AnyKind.Anything or AnyKind.List, TypeKind.List) => Value with
            {
                Kind = wanted.Kind,
            },
            _ => Type.IsSameAs(wanted) ? Value : null,
        };
}
