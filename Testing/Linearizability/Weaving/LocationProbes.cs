using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Hooks;
using static Mono.Cecil.Cil.Instruction;

namespace Wetware.Linearizability.Weaving;

/// <summary>Emits the <see cref="BarrierProbes"/> of one method. Each sequence leaves the stack as it has found it.</summary>
internal sealed class LocationProbes(MethodDefinition method, HookTable hooks)
{
    /// <summary>A value waits in one of these only while its probe runs, so all probes share them.</summary>
    private readonly Dictionary<string, VariableDefinition> _values = [];

    private TypeSystem Types => method.Module.TypeSystem;

    private VariableDefinition Index => field ??= NewLocal(Types.IntPtr);

    /// <summary>For a load or a store. Empty if its target cannot be told.</summary>
    public Instruction[] OfAccess(Instruction access, Instruction? previous, bool isWrite)
    {
        if (TypeOf(access) is not { } type || LayoutOf(type) is not { } layout)
        {
            return [];
        }

        var probe = access.OpCode.Code switch
        {
            Code.Ldsfld or Code.Stsfld => OfStatic((FieldReference)access.Operand, layout),
            Code.Ldfld or Code.Stfld => OfField((FieldReference)access.Operand, layout, hasAddress: isWrite || GivesAddress(previous)),
            >= Code.Ldelem_I1 and <= Code.Stelem_Any => OfElement(type, layout),
            _ => OfAddress(layout),
        };
        if (!isWrite || probe is [] || access.OpCode == OpCodes.Stsfld)
        {
            return probe;
        }

        var value = _values.GetValueOrDefault(KeyOf(type)) ?? (_values[KeyOf(type)] = NewLocal(type));
        return [Create(OpCodes.Stloc, value), .. probe, Create(OpCodes.Ldloc, value)];
    }

    /// <summary>For an atomic operation, whose first argument is on top of the stack.</summary>
    public Instruction[] OfAtomic(MethodReference callee) =>
        Accesses.Resolve(callee.Parameters[0].ParameterType, callee.DeclaringType, callee) is ByReferenceType target
        && LayoutOf(target.ElementType) is { } layout
            ? OfAddress(layout)
            : [];

    /// <summary>For an instruction that takes an address within an object; empty for any other.</summary>
    public Instruction[] OfHolder(Instruction instruction)
    {
        if (instruction.OpCode == OpCodes.Ldelema)
        {
            return [.. SaveIndex(), Create(OpCodes.Dup), hooks.Call(BarrierProbes.Holder), Create(OpCodes.Ldloc, Index)];
        }

        return instruction is { OpCode.Code: Code.Ldflda, Operand: FieldReference field } && Accesses.IsStruct(field.DeclaringType) == false
            ? [Create(OpCodes.Dup), hooks.Call(BarrierProbes.Holder)]
            : [];
    }

    private static string KeyOf(TypeReference type) => $"{type.FullName} {type.Scope?.Name} {(type as GenericParameter)?.Type}";

    /// <summary>A field of a struct is loaded from the struct's address or from its value.</summary>
    private static bool GivesAddress(Instruction? load) =>
        load?.OpCode.Code switch
        {
            Code.Ldflda or Code.Ldelema => true,
            Code.Ldarg => ((ParameterDefinition)load.Operand).ParameterType.IsByReference,
            Code.Ldloc => ((VariableDefinition)load.Operand).VariableType.IsByReference,
            Code.Call or Code.Callvirt => ((MethodReference)load.Operand).ReturnType.IsByReference,
            _ => false,
        };

    private Instruction[] OfAddress(Instruction layout) => [Create(OpCodes.Dup), layout, hooks.Call(BarrierProbes.Indirect)];

    private Instruction[] OfStatic(FieldReference field, Instruction layout) =>
        field is FieldDefinition own && !own.CustomAttributes.Any(static one => one.AttributeType.Name == nameof(ThreadStaticAttribute))
            ? [Create(OpCodes.Ldtoken, own), layout, hooks.Call(BarrierProbes.Static)]
            : [];

    private Instruction[] OfField(FieldReference field, Instruction layout, bool hasAddress) =>
        Accesses.IsStruct(field.DeclaringType) switch
        {
            false => [Create(OpCodes.Dup), Create(OpCodes.Dup), Create(OpCodes.Ldflda, field), layout, hooks.Call(BarrierProbes.Member)],
            true when hasAddress => [Create(OpCodes.Dup), Create(OpCodes.Ldflda, field), layout, hooks.Call(BarrierProbes.Indirect)],
            _ => [],
        };

    private Instruction[] OfElement(TypeReference type, Instruction layout) =>
        [
            .. SaveIndex(),
            Create(OpCodes.Dup),
            Create(OpCodes.Dup),
            Create(OpCodes.Ldloc, Index),
            Create(OpCodes.Readonly),
            Create(OpCodes.Ldelema, type),
            layout,
            hooks.Call(BarrierProbes.Member),
            Create(OpCodes.Ldloc, Index),
        ];

    private Instruction[] SaveIndex() => [Create(OpCodes.Conv_I), Create(OpCodes.Stloc, Index)];

    /// <summary>The instruction that loads the <see cref="Layout"/> of a value; null for a pointer or an unknown type.</summary>
    private Instruction? LayoutOf(TypeReference type) =>
        type.MetadataType switch
        {
            MetadataType.Pointer or MetadataType.FunctionPointer or MetadataType.ByReference or MetadataType.TypedByReference => null,
            _ when type.IsPrimitive => Create(OpCodes.Sizeof, type),
            _ when type.IsGenericParameter || Accesses.IsStruct(type) == true => hooks.Call(
                typeof(BarrierProbes).GetMethod(nameof(BarrierProbes.LayoutOf))!,
                type
            ),
            _ => Accesses.IsStruct(type) is null ? null : Create(OpCodes.Ldc_I4, Layout.OfReference),
        };

    /// <summary>The type of the value that an instruction loads or stores; null for one that clears or copies a block.</summary>
    private TypeReference? TypeOf(Instruction access) =>
        access.Operand switch
        {
            FieldReference field => Accesses.Resolve(field.FieldType, field.DeclaringType, null),
            TypeReference type => access.OpCode == OpCodes.Initobj ? null : type,
            _ => access.OpCode.Name.Split('.')[^1] switch
            {
                "i1" or "u1" => Types.Byte,
                "i2" or "u2" => Types.Int16,
                "i4" or "u4" => Types.Int32,
                "i8" => Types.Int64,
                "i" => Types.IntPtr,
                "r4" => Types.Single,
                "r8" => Types.Double,
                "ref" => Types.Object,
                _ => null,
            },
        };

    private VariableDefinition NewLocal(TypeReference type)
    {
        method.Body.Variables.Add(new(type));
        return method.Body.Variables[^1];
    }
}
