using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;

namespace Wetware.Client.Serialization.Released;

/// <summary>What a constructor does to each field, with the constructors that it calls. It is read from the IL, and nothing is run.</summary>
/// <remarks>
/// In <c>Order(string id) { Id = id; _lines = []; _key = id.ToUpper(); }</c>, Id is among the <see cref="Arguments"/>, _lines has one of
/// the <see cref="Initializers"/>, and _key is <see cref="Computed"/>.
/// </remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Declarations.Unchecked)]
internal sealed class ConstructorCode
{
    private readonly Type _type;

    public ConstructorCode(ConstructorInfo? constructor)
    {
        _type = constructor?.DeclaringType ?? typeof(object);
        if (constructor is not null)
        {
            Add(constructor, [null, .. constructor.GetParameters()]);
        }
    }

    /// <summary>The fields that get an argument as it is.</summary>
    public Dictionary<FieldInfo, ParameterInfo> Arguments { get; } = [];

    public List<Initializer> Initializers { get; } = [];

    /// <summary>The fields that it assigns in any other way.</summary>
    public HashSet<FieldInfo> Computed { get; } = [];

    /// <summary>Cuts code where the stack is empty, and tells which of these statements each run of the method reaches.</summary>
    private static IEnumerable<(Instruction[] Code, bool IsCertain)> StatementsOf(ConstructorInfo constructor)
    {
        var code = Array.FindAll(Instruction.Of(constructor), static one => one.Code != OpCodes.Nop);
        var hasHandlers = code.Length > 0 && constructor.GetMethodBody()!.ExceptionHandlingClauses.Count > 0;
        var depths = new Dictionary<int, int>();
        var (start, depth, certainFrom, reach) = (0, 0, 0, 0);
        for (var i = 0; i < code.Length; i++)
        {
            var one = code[i];
            depth = Math.Max(0, depths.GetValueOrDefault(one.Offset, depth) + one.Growth);
            if (one.IsBranch)
            {
                depths[(int)one.Operand!] = depth;
                reach = Math.Max(reach, (int)one.Operand!);
            }

            if (one.Code == OpCodes.Ret || one.Code == OpCodes.Switch || (hasHandlers && one.IsBranch && depth == 0))
            {
                reach = int.MaxValue;
            }

            if (depth == 0)
            {
                yield return (code[start..(i + 1)], code[start].Offset >= certainFrom && reach <= one.Offset);
                (start, certainFrom) = (i + 1, reach);
            }
        }
    }

    private static FieldInfo? TargetOf(Instruction last) =>
        last.Code == OpCodes.Stfld ? (FieldInfo)last.Operand! : MethodEffects.FieldAssignedBy(last.Operand as MethodInfo);

    /// <param name="constructor">The first constructor, or one that it calls.</param>
    /// <param name="passed">For each argument, the parameter of the first constructor that it equals; null if there is none.</param>
    private void Add(ConstructorInfo constructor, ParameterInfo?[] passed)
    {
        HashSet<int> locals = [];
        foreach (var changed in Instruction.Of(constructor).Where(static one => one.Code == OpCodes.Starg || one.Code == OpCodes.Ldarga))
        {
            passed[(int)changed.Operand!] = null;
        }

        foreach (var (code, isCertain) in StatementsOf(constructor))
        {
            var isOnThis = isCertain && code[0].Argument == 0;
            var target = isOnThis ? TargetOf(code[^1]) : null;
            if (isOnThis && code[^1].Operand is ConstructorInfo next && _type.IsAssignableTo(next.DeclaringType))
            {
                var count = next.GetParameters().Length + 1;
                var isSimple = code.Length == count + 1;
                if (Declarations.IsOfApplication(next.DeclaringType!))
                {
                    Add(
                        next,
                        [.. Enumerable.Range(0, count).Select(i => isSimple && code[i].Argument > 0 ? passed[code[i].Argument] : null)]
                    );
                }
            }
            else if (target is not null && code is [_, { Argument: > 0 } value, _] && passed[value.Argument] is { } parameter)
            {
                Forget(target);
                Arguments[target] = parameter;
            }
            else if ((target is not null || (isOnThis && IsSubscription(code[^1]))) && NeedsNoInput(code, locals))
            {
                Forget(target);
                Initializers.Add(new(constructor, code, target));
            }
            else
            {
                foreach (var field in new MethodEffects(_type, code).Writes.Where(static one => !one.IsStatic))
                {
                    Forget(field);
                    Computed.Add(field);
                }
            }

            locals.UnionWith(code.Where(static one => one.Code == OpCodes.Stloc).Select(static one => (int)one.Operand!));
        }

        static bool IsSubscription(Instruction last) =>
            last.Operand is MethodInfo { IsSpecialName: true } method && method.Name.StartsWith("add_", StringComparison.Ordinal);
    }

    private void Forget(FieldInfo? field)
    {
        if (field is not null)
        {
            Arguments.Remove(field);
            Computed.Remove(field);
        }
    }

    /// <summary>Whether a statement uses no argument, no earlier local variable, and of its object only fields that have initializers.</summary>
    private bool NeedsNoInput(Instruction[] code, HashSet<int> earlierLocals)
    {
        HashSet<int> own = [];
        for (var i = 1; i < code.Length; i++)
        {
            var needsInput = code[i].Code.Name switch
            {
                "ldarg" => code[i].Argument != 0 || !(code[i + 1].Code == OpCodes.Ldftn || IsInitialized(code[i + 1])),
                "ldarga" or "starg" or "switch" or "calli" => true,
                "ldloc" or "ldloca" => earlierLocals.Contains((int)code[i].Operand!) && !own.Contains((int)code[i].Operand!),
                _ => false,
            };
            if (needsInput)
            {
                return false;
            }

            if (code[i].Code == OpCodes.Stloc)
            {
                own.Add((int)code[i].Operand!);
            }
        }

        // A subscription starts with the field whose event it is.
        return TargetOf(code[^1]) is not null || IsInitialized(code[1]);
    }

    private bool IsInitialized(Instruction read) =>
        (read.Code == OpCodes.Ldfld ? (FieldInfo)read.Operand! : MethodEffects.FieldReturnedBy(read.Operand as MethodInfo)) is { } field
        && Initializers.Exists(one => one.Field == field)
        && !Computed.Contains(field)
        && !Arguments.ContainsKey(field);
}
