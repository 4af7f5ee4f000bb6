namespace Wetware.Wasm.Binary;

/// <summary>
/// Skips what follows an opcode, for all of WebAssembly 3.0. It does not validate. The numbers are those of the core specification,
/// section 5.4.
/// </summary>
internal static class Immediates
{
    public static void Skip(ref ByteReader code, int opcode)
    {
        switch (opcode)
        {
            case Op.Block or Op.Loop or Op.If or Op.Try or Op.TryTable:
                Type(ref code);
                for (var clauses = opcode == Op.TryTable ? code.U32() : 0; clauses > 0; clauses--)
                {
                    Numbers(ref code, code.U8() < 2 ? 2 : 1);
                }

                break;
            case >= Op.I32Load and <= Op.I64Store32:
                Access(ref code);
                break;
            case Op.F32Const or Op.F64Const:
                code.Take(opcode == Op.F32Const ? 4u : 8u);
                break;
            case Op.SelectTyped:
                Numbers(ref code, 1);
                Type(ref code);
                break;
            case Op.SimdPrefix:
                Vector(ref code, code.U32());
                break;
            case Op.AtomicPrefix:
                Numbers(ref code, code.U32() == 3 ? 1 : 2);
                break;
            default:
                Numbers(ref code, Count(ref code, opcode));
                break;
        }
    }

    /// <summary>Skips the type of a block, a value or a field.</summary>
    public static void Type(ref ByteReader code) => Numbers(ref code, code.Peek() is 0x63 or 0x64 ? 2 : 1);

    /// <summary>Skips the locals at the start of a function, and returns their number.</summary>
    public static long Locals(ref ByteReader body)
    {
        long locals = 0;
        for (var groups = body.U32(); groups > 0; groups--)
        {
            locals += body.U32();
            Type(ref body);
        }

        return locals;
    }

    public static void Numbers(ref ByteReader code, long count)
    {
        while (count > 0)
        {
            count -= code.U8() < 0x80 ? 1 : 0;
        }
    }

    /// <summary>
    /// Whether the instruction after <see cref="Op.GcPrefix"/> is br_on_cast or br_on_cast_fail, whose immediates are flags, a label and
    /// two types.
    /// </summary>
    public static bool IsCastBranch(ByteReader code) => code.U32() is 24 or 25;

    private static long Count(ref ByteReader code, int opcode) =>
        opcode switch
        {
            Op.BrTable => code.U32() + 1L,
            Op.CallIndirect or Op.ReturnCallIndirect => 2,
            Op.Br or Op.BrIf or Op.BrOnNull or Op.BrOnNonNull or Op.Throw or Op.Catch or Op.Rethrow or Op.Delegate => 1,
            Op.Call or Op.ReturnCall or Op.CallRef or Op.ReturnCallRef or Op.RefNull or Op.RefFunc => 1,
            (>= Op.LocalGet and <= Op.TableSet) or (>= Op.MemorySize and <= Op.I64Const) => 1,
            Op.BulkPrefix => code.U32() switch
            {
                8 or 10 or 12 or 14 => 2,
                >= 8 and <= 17 => 1,
                _ => 0,
            },
            Op.GcPrefix => code.U32() switch
            {
                15 or > 25 => 0,
                24 or 25 => 4,
                (>= 2 and <= 5) or (>= 8 and <= 10) or (>= 17 and <= 19) => 2,
                _ => 1,
            },
            _ => 0,
        };

    private static void Vector(ref ByteReader code, uint opcode)
    {
        if (opcode is <= 11 or (>= 84 and <= 93))
        {
            Access(ref code);
        }

        code.Take(
            opcode is 12 or 13 ? 16u
            : opcode is (>= 21 and <= 34) or (>= 84 and <= 91) ? 1u
            : 0u
        );
    }

    private static void Access(ref ByteReader code) => Numbers(ref code, (code.U32() & 0x40) == 0 ? 1 : 2);
}
