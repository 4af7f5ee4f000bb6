using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Compile;

/// <summary>Properties of a function's body that the compiler needs in advance.</summary>
/// <param name="Calls">Whether it calls functions, including tail calls.</param>
/// <param name="Loops">Whether it contains loops.</param>
/// <param name="UsesMemory">Whether it contains loads or stores.</param>
/// <param name="HiddenZeros">
/// The integer types for which it needs a zero that the JIT does not recognise. Adding such a zero keeps the JIT from miscompiling bit
/// rotations.
/// </param>
/// <param name="Costs">
/// If executed instructions (fuel) are counted: the cost of each straight run of instructions, in order. Otherwise null.
/// </param>
internal sealed record FunctionFacts(bool Calls, bool Loops, bool UsesMemory, IntegerTypes HiddenZeros, List<int>? Costs)
{
    public static FunctionFacts Of(FunctionBody body, CompileOptions options)
    {
        var (calls, loops, memory) = (false, false, false);
        var zeros = IntegerTypes.None;

        // The entry into the function costs one unit of fuel.
        var costs = options.Fuel ? new List<int> { 1 } : null;
        var reader = new InstructionReader(new ByteReader(body.Code.Span, body.Offset), options.Limits);
        while (!reader.AtEnd)
        {
            var opcode = reader.Next().Opcode;
            calls |= opcode is Op.Call or Op.CallIndirect or Op.ReturnCall or Op.ReturnCallIndirect;
            loops |= opcode is Op.Loop;
            memory |= IsAccess(opcode);
            zeros |= HiddenZero(opcode);
            if (costs is not null)
            {
                costs[^1] += Cost(opcode);
                if (EndsRun(opcode))
                {
                    costs.Add(0);
                }
            }
        }

        return new FunctionFacts(calls, loops, memory, zeros, costs);
    }

    /// <summary>Whether a run of instructions ends after this one, so that the next one has its own cost.</summary>
    public static bool EndsRun(int opcode) =>
        opcode
            is Op.Loop
                or Op.If
                or Op.TryTable
                or Op.Throw
                or Op.ThrowRef
                or Op.Else
                or Op.End
                or Op.Br
                or Op.BrIf
                or Op.BrTable
                or Op.Return
                or Op.Unreachable
                or Op.ReturnCall
                or Op.ReturnCallIndirect;

    /// <summary>
    /// The fuel cost of an instruction, 0 or 1. It is the same as in Wasmtime, so that a fuel limit means the same there as in this engine.
    /// </summary>
    private static int Cost(int opcode) =>
        opcode is Op.Nop or Op.Drop or Op.Block or Op.Loop or Op.Unreachable or Op.Else or Op.End or Op.Return ? 0 : 1;

    private static IntegerTypes HiddenZero(int opcode) =>
        opcode switch
        {
            Op.I32Rotl or Op.I32Rotr or Op.I64ShrU => IntegerTypes.I32,
            Op.I64Rotl or Op.I64Rotr => IntegerTypes.I64,
            _ => IntegerTypes.None,
        };

    private static bool IsAccess(int opcode) =>
        opcode
            is (>= Op.I32Load and <= Op.I64Store32)
                or (>= Op.V128Load and <= Op.V128Store)
                or (>= Op.V128Load8Lane and <= Op.V128Load64Zero);
}
