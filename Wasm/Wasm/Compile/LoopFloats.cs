using System.Reflection.Emit;
using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Saves the floats and vectors of the latest loop around its rare call for a turn. No register keeps them over a call, so the JIT would
/// store them in every iteration. Which locals are saved affects only the speed.
/// </summary>
internal sealed class LoopFloats(ILGenerator il, ValType[] types, Func<ValType, Type> ilType, Action<int> load, Action<int> store)
{
    // More do not fit into the registers of x64.
    private const int LocalsMax = 16;

    private readonly List<int> _live = [];
    private readonly Dictionary<(int Place, ValType Type), LocalBuilder> _copies = [];

    // Null outside a loop, and after a call in it.
    private HashSet<int>? _seen;

    /// <summary>A local that a loop reads before it writes it lives from one iteration to the next.</summary>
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
