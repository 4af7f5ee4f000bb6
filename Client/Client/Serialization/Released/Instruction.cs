using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization.Released;

/// <summary>One instruction of a method's IL, in its long form: <c>ldarg.1</c> is <c>ldarg</c> with the operand 1.</summary>
/// <param name="Offset">Its position in the method.</param>
/// <param name="Code">Its operation.</param>
/// <param name="Operand">A member, a constant, the index of a variable, or the offset of a branch's target.</param>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Declarations.Unchecked)]
internal readonly record struct Instruction(int Offset, OpCode Code, object? Operand)
{
    private static readonly FrozenDictionary<short, OpCode> s_codes = typeof(OpCodes)
        .GetFields(BindingFlags.Public | BindingFlags.Static)
        .Select(static field => (OpCode)field.GetValue(null)!)
        .ToFrozenDictionary(static code => code.Value);

    /// <summary>The index of the argument that it loads, with 0 for <c>this</c>; -1 if it loads none.</summary>
    public int Argument => Code == OpCodes.Ldarg ? (int)Operand! : -1;

    public bool IsBranch => Code.OperandType == OperandType.InlineBrTarget;

    /// <summary>How many more values the stack has after it.</summary>
    public int Growth
    {
        get
        {
            if (Operand is not MethodBase method || Code.FlowControl != FlowControl.Call)
            {
                return CountOf(Code.StackBehaviourPush) - CountOf(Code.StackBehaviourPop);
            }

            var isNew = Code == OpCodes.Newobj;
            var hasResult = isNew || (method is MethodInfo { ReturnType: var result } && result != typeof(void));
            return (hasResult ? 1 : 0) - method.GetParameters().Length - (method.IsStatic || isNew ? 0 : 1);
        }
    }

    /// <summary>Returns the instructions of a method; none if it has no IL, as under Native AOT.</summary>
    public static Instruction[] Of(MethodBase? method) =>
        method is not null && RuntimeFeature.IsDynamicCodeSupported ? Declarations.Try(() => Decode(method)) ?? [] : [];

    /// <summary>Like <see cref="Of"/>, without the padding and the temporary variables of a debug build.</summary>
    public static Instruction[] EssenceOf(MethodBase? method) =>
        Array.FindAll(Of(method), static one => one.Code.Name is not ("nop" or "br" or "stloc" or "ldloc" or "ret"));

    /// <summary>The name of a behaviour has a part for each value, as in <c>Popref_popi</c>.</summary>
    private static int CountOf(StackBehaviour behaviour) =>
        behaviour is StackBehaviour.Pop0 or StackBehaviour.Push0 or StackBehaviour.Varpop ? 0 : behaviour.ToString().Count('_') + 1;

    private static Instruction[] Decode(MethodBase method)
    {
        using var input = new BinaryReader(new MemoryStream(method.GetMethodBody()?.GetILAsByteArray() ?? []));
        List<Instruction> all = [];
        while (input.BaseStream.Position < input.BaseStream.Length)
        {
            var offset = (int)input.BaseStream.Position;
            var first = input.ReadByte();
            var code = s_codes[first == 0xFE ? (short)(0xFE00 | input.ReadByte()) : first];
            all.Add(Lengthen(new(offset, code, ReadOperand(input, code, method))));
        }

        return [.. all];
    }

    private static object? ReadOperand(BinaryReader input, OpCode code, MethodBase method) =>
        code.OperandType switch
        {
            OperandType.InlineNone => null,
            OperandType.ShortInlineBrTarget => input.ReadSByte() + (int)input.BaseStream.Position,
            OperandType.InlineBrTarget => input.ReadInt32() + (int)input.BaseStream.Position,
            OperandType.ShortInlineI => (int)input.ReadSByte(),
            OperandType.ShortInlineVar => (int)input.ReadByte(),
            OperandType.InlineVar => (int)input.ReadUInt16(),
            OperandType.InlineI or OperandType.InlineSig => input.ReadInt32(),
            OperandType.InlineI8 => input.ReadInt64(),
            OperandType.ShortInlineR => input.ReadSingle(),
            OperandType.InlineR => input.ReadDouble(),
            OperandType.InlineString => method.Module.ResolveString(input.ReadInt32()),
            OperandType.InlineSwitch => input.ReadBytes(sizeof(int) * input.ReadInt32()),
            _ => method.Module.ResolveMember(
                input.ReadInt32(),
                method.DeclaringType?.GetGenericArguments(),
                method.IsGenericMethod ? method.GetGenericArguments() : null
            ),
        };

    private static Instruction Lengthen(Instruction one)
    {
        var name = one.Code.Name!;
        var hasIndex = name.Length == "ldarg.0".Length && name[..^2] is "ldarg" or "ldloc" or "stloc" && char.IsAsciiDigit(name[^1]);
        if (!hasIndex && !name.EndsWith(".s", StringComparison.Ordinal))
        {
            return one;
        }

        var stem = name[..^2];
        return new(one.Offset, s_codes.Values.First(code => code.Name == stem), hasIndex ? name[^1] - '0' : one.Operand);
    }
}
