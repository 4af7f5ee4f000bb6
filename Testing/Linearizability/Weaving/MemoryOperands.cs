using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Races;
using static Mono.Cecil.Cil.Instruction;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Says which elements of its arrays and spans a call of the base library uses. Threads may use different parts of one buffer, so no range
/// is guessed: <c>WriteInt32(buffer.AsSpan(4), 1)</c> receives all the rest of the buffer but uses only some of it, so it counts as a write
/// of the span's first element only.
/// </summary>
internal sealed class MemoryOperands(MethodReference callee, HookTable hooks)
{
    private static readonly string[] s_wholeWrites = ["Clear", "Fill", "Reverse", "Sort", "Shuffle", "NextBytes", "ReadExactly"];

    private static readonly string[] s_wholeReads = MemberNames.Words(
        "To CopyTo TryCopyTo Clone GetString GetBytes GetChars Write Append Hash TryHash ComputeHash TryComputeHash SequenceEqual Join "
            + "AddRange Deserialize Parse .ctor"
    );

    private readonly string _owner = callee.DeclaringType.Name;

    private enum Form
    {
        None,
        Array,
        Span,
        Memory,
    }

    /// <summary>
    /// The positions of the operands whose memory the call uses. <see cref="CallOperands.Receiver"/> stands for <c>this</c>.
    /// </summary>
    public int[] Positions => field ??= [.. Enumerable.Range(CallOperands.Receiver, callee.Parameters.Count + 1).Where(IsUsed)];

    public bool IsWriting => Array.Exists(Positions, IsWritten);

    private bool IsCopy => (_owner, callee.Name) is ("Array", "Copy" or "ConstrainedCopy") or ("Buffer", "BlockCopy");

    public static bool IsArray(TypeReference type) => type.IsArray || type is { Namespace: "System", Name: nameof(Array) };

    /// <summary>
    /// Emits the calls that report these operands to the race detector. The receiver, if there is one, must be on top of the stack.
    /// </summary>
    /// <param name="arguments">The locals that hold the arguments.</param>
    /// <param name="addLocal">Adds a local of a type.</param>
    public IEnumerable<Instruction> Emit(VariableDefinition[] arguments, Func<TypeReference, VariableDefinition> addLocal)
    {
        var code = new List<Instruction>();
        var receiver = FormOf(CallOperands.Receiver) == Form.None ? null : addLocal(callee.DeclaringType);
        if (receiver is not null)
        {
            code.Add(Create(OpCodes.Dup));
            code.AddRange(IsArray(callee.DeclaringType) ? [] : [Create(OpCodes.Ldobj, callee.DeclaringType)]);
            code.Add(Create(OpCodes.Stloc, receiver));
        }

        foreach (var position in Positions)
        {
            var form = FormOf(position);
            var use = Create(OpCodes.Ldc_I4, (int)(IsWritten(position) ? Use.Write : Use.Read));
            code.AddRange(Load(position));
            if (form == Form.Array)
            {
                code.AddRange(RangeOf(position, arguments));
                code.AddRange([use, _owner == "Buffer" ? hooks.Call(MemoryProbes.OfBytes) : hooks.Call(MemoryProbes.OfArray)]);
                continue;
            }

            if (form == Form.Span)
            {
                var pin = addLocal(new PinnedType(new ByReferenceType(callee.Module.TypeSystem.Byte)));
                code.AddRange([Create(OpCodes.Dup), Generic(nameof(MemoryProbes.Pin), position), Create(OpCodes.Stloc, pin)]);
            }

            var takesReceiver = callee.Name is "CopyTo" or "TryCopyTo" && position == 0 && FormOf(CallOperands.Receiver) == form;
            code.AddRange(
                takesReceiver ? [.. Load(CallOperands.Receiver), Generic($"LengthOf{form}", CallOperands.Receiver)] : [CountOf(position)]
            );
            code.AddRange([use, Generic($"Of{form}", position)]);
        }

        return code;

        VariableDefinition LocalOf(int position) => position == CallOperands.Receiver ? receiver! : arguments[position];

        Instruction[] Load(int position) =>
            IsMutableView(position)
                ? [Create(OpCodes.Ldloc, LocalOf(position)), Generic($"Widen{FormOf(position)}", position)]
                : [Create(OpCodes.Ldloc, LocalOf(position))];

        Instruction Generic(string probe, int position) =>
            hooks.Call(typeof(MemoryProbes).GetMethod(probe)!, ((GenericInstanceType)LocalOf(position).VariableType).GenericArguments[0]);
    }

    private static Form FormOf(TypeReference type) =>
        type switch
        {
            _ when IsArray(type) => Form.Array,
            GenericInstanceType { Namespace: "System", Name: "Span`1" or "ReadOnlySpan`1" } => Form.Span,
            GenericInstanceType { Namespace: "System", Name: "Memory`1" or "ReadOnlyMemory`1" } => Form.Memory,
            _ => Form.None,
        };

    private TypeReference TypeOf(int position) =>
        position == CallOperands.Receiver ? callee.DeclaringType : callee.Parameters[position].ParameterType;

    private Form FormOf(int position) =>
        position == CallOperands.Receiver && (!callee.HasThis || callee.Name == ".ctor") ? Form.None : FormOf(TypeOf(position));

    private bool IsMutableView(int position) => TypeOf(position).Name is "Span`1" or "Memory`1";

    private bool IsUsed(int position)
    {
        if (FormOf(position) == Form.None || OnlyPassesOn())
        {
            return false;
        }

        if (position == CallOperands.Receiver)
        {
            return callee.Name is "TryCopyTo" or "Clear" or "Fill" or "ToArray" or "ToString" or "Clone"
                || (callee.Name == "CopyTo" && FormOf(position) != Form.Span);
        }

        // The source of a copy is not reported as a race. Instead, TornCopies copies it in two halves, so that a concurrent write shows as
        // a torn value.
        return !(IsCopy && position == 0)
            && (
                FormOf(position) != Form.Array || callee.Parameters.All(static one => one.ParameterType.MetadataType != MetadataType.Int64)
            );
    }

    /// <summary>
    /// Whether the call's memory operands need no race check: it only creates another view, stores the memory for later, or takes only text
    /// and <c>params</c> lists.
    /// </summary>
    private bool OnlyPassesOn() =>
        FormOf(callee.ReturnType) is Form.Span or Form.Memory
        || callee.ReturnType.IsByReference
        || callee.Name.Split('_') is ["get" or "set" or "op", _]
        || (_owner == "String" ? callee.Name is not (".ctor" or "CopyTo" or "TryCopyTo") : callee.Name == ".ctor")
        || callee.Name is "Overlaps" or "AsReadOnly" or "ByteLength" or "Rent" or "SetBuffer"
        || (_owner == "MemoryMarshal" && callee.Name is not ("Read" or "Write" or "TryRead" or "TryWrite"))
        || _owner is "Marshal" or "Type" or "Activator" or "Delegate" or "ImmutableCollectionsMarshal"
        || HookTable.NamespaceOf(callee.DeclaringType).Split('.')
            is ["System", "Threading" or "Reflection", ..]
                or ["System", "Linq", "Expressions"]
                or ["System", "Runtime", "CompilerServices"];

    private bool IsWritten(int position)
    {
        if (position == CallOperands.Receiver || (position == 0 && !callee.HasThis && _owner is "MemoryExtensions" or "Array"))
        {
            return s_wholeWrites.Contains(callee.Name);
        }

        if (FormOf(position) != Form.Array)
        {
            return IsMutableView(position);
        }

        return IsCopy
            || s_wholeWrites.Contains(callee.Name)
            || callee.Name is "CopyTo" or "SetByte"
            || (callee.HasThis && callee.Name is "Read" or "ReadAsync" or "ReadBlock" or "ReadBlockAsync" or "ReadExactlyAsync")
            || (_owner, callee.Name) is ("RandomNumberGenerator", "GetBytes") or ("ArrayPool`1", "Return")
            || (position > 0 && callee.Name is "GetBytes" or "GetChars" or "TransformBlock" or "ToBase64CharArray");
    }

    private Instruction CountOf(int position)
    {
        var isWhole = IsWritten(position) ? s_wholeWrites.Contains(callee.Name) : MemberNames.Has(s_wholeReads, callee.Name);
        return Create(OpCodes.Ldc_I4, isWhole && (_owner != "BitConverter" || callee.Name == "ToString") ? int.MaxValue : 1);
    }

    /// <summary>
    /// Emits the range of an array operand. The integer arguments that follow the array are taken as its offset and count.
    /// </summary>
    private Instruction[] RangeOf(int position, VariableDefinition[] arguments)
    {
        var numbers = callee
            .Parameters.Where(one => one.Index > position && one.ParameterType.MetadataType == MetadataType.Int32)
            .Select(one => Create(OpCodes.Ldloc, arguments[one.Index]))
            .ToArray();
        return numbers switch
        {
            _ when position == CallOperands.Receiver => [Create(OpCodes.Ldc_I4_0), CountOf(position)],
            [var count] when IsCopy => [Create(OpCodes.Ldc_I4_0), count],
            [var start] => [start, Create(OpCodes.Ldc_I4_1)],
            [var start, var count, ..] => [start, count],
            _ => [Create(OpCodes.Ldc_I4_0), CountOf(position)],
        };
    }
}
