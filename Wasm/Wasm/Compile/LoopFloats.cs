using System.Reflection.Emit;
using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Saves and restores a loop's float and vector locals around the rare call with which the guest yields to the scheduler. A call may
/// overwrite all vector registers, so the JIT would otherwise spill those locals in every iteration. Which locals are saved affects only
/// speed, never correctness.
/// </summary>
internal sealed class LoopFloats(ILGenerator il, ValType[] types, Func<ValType, Type> ilType, Action<int> load, Action<int> store)
{
    // x64 has 16 vector registers, so saving more locals would not help.
    private const int LocalsMax = 16;

    private readonly List<int> _live = [];
    private readonly Dictionary<(int Place, ValType Type), LocalBuilder> _copies = [];

    // The float and vector locals that the current loop has used so far. Null outside a loop, and after a call inside it.
    private HashSet<int>? _seen;

    /// <summary>Tracks one instruction. A local that the loop reads before writing it is live across iterations, so it is saved.</summary>
    public void Follow(in Instruction instruction)
    {
        var (opcode, local) = (instruction.Opcode, (int)instruction.Index);
        if (opcode is Op.Loop or Op.Call or Op.CallIndirect)
        {
            _seen = opcode == Op.Loop ? [] : null;
            _live.Clear();
        }
        else if (
            opcode is >= Op.LocalGet and <= Op.LocalTee
            && types[local] is ValType.F32 or ValType.F64 or ValType.V128
            && _seen?.Add(local) == true
            && opcode == Op.LocalGet
            && _live.Count < LocalsMax
        )
        {
            _live.Add(local);
        }
    }

    public void Save()
    {
        foreach (var (place, local) in _live.Index())
        {
            var type = Address(place, local);
            load(local);
            il.Emit(OpCodes.Volatile);
            il.Emit(OpCodes.Stobj, type);
        }
    }

    public void Restore()
    {
        foreach (var (place, local) in _live.Index())
        {
            var type = Address(place, local);
            il.Emit(OpCodes.Volatile);
            il.Emit(OpCodes.Ldobj, type);
            store(local);
        }

        _live.Clear();
        _seen = null;
    }

    private Type Address(int place, int local)
    {
        Core.Invariant.Check(place < LocalsMax);
        var key = (place, Type: types[local]);
        var copy = _copies[key] = _copies.GetValueOrDefault(key) ?? il.DeclareLocal(ilType(key.Type));
        il.Emit(OpCodes.Ldloca, copy);
        return copy.LocalType;
    }
}
