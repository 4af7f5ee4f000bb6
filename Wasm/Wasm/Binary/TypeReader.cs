namespace Wetware.Wasm.Binary;

/// <summary>Reads the types of values, tables, memories and globals.</summary>
internal static class TypeReader
{
    public static bool IsValueType(in ByteReader next) => (ValType)next.Peek() is >= ValType.V128 and <= ValType.I32 || IsReference(next);

    public static ValType ValueType(ref ByteReader reader) =>
        IsValueType(reader) ? (ValType)reader.U8() : throw reader.Malformed("malformed value type");

    public static ValType ReferenceType(ref ByteReader reader) =>
        IsReference(reader) ? (ValType)reader.U8() : throw reader.Malformed("malformed reference type");

    public static SizeRange Range(ref ByteReader reader)
    {
        var flags = reader.U8();
        if (flags > 1)
        {
            throw reader.Malformed(
                flags >= 0x80 ? "integer representation too long"
                : flags is 3 or 7 ? "a shared memory needs threads"
                : "integer too large: limits flags"
            );
        }

        var minimum = reader.U32();
        return new SizeRange(minimum, flags == 1 ? reader.U32() : null);
    }

    public static TableType Table(ref ByteReader reader)
    {
        var type = ReferenceType(ref reader);
        return new TableType(type, Range(ref reader));
    }

    public static GlobalType Global(ref ByteReader reader)
    {
        var type = ValueType(ref reader);
        var mutability = reader.U8();
        return mutability <= 1 ? new GlobalType(type, mutability == 1) : throw reader.Malformed("malformed mutability");
    }

    private static bool IsReference(in ByteReader next) =>
        (ValType)next.Peek() is ValType.FuncRef or ValType.ExternRef || (next.Version3 && (ValType)next.Peek() == ValType.ExnRef);
}
