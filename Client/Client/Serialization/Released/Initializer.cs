using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// A statement of a constructor that needs no argument, such as <c>_lines = []</c>. It can run alone, so an object gets its initial values
/// although nobody knows the arguments of its constructor.
/// </summary>
/// <param name="constructor">The constructor.</param>
/// <param name="code">The statement, which starts by loading <c>this</c>.</param>
/// <param name="target">The field that it assigns; null if it subscribes to an event.</param>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Declarations.Unchecked)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT has no IL, so no statement is found.")]
internal sealed class Initializer(ConstructorInfo constructor, Instruction[] code, FieldInfo? target)
{
    public FieldInfo? Field => target;

    /// <summary>Whether running it has no effect on the application, unlike <c>Id = NextId()</c> or <c>Id = ++s_last</c>.</summary>
    public bool IsInert =>
        !code[..^1]
            .Any(static one =>
                one.Code == OpCodes.Stsfld || one.Code == OpCodes.Ldsflda || (one.Operand is MethodBase method && RunsApplication(method))
            );

    public Action<object> Run => field ??= Compile();

    private static bool RunsApplication(MethodBase method) =>
        Declarations.IsOfApplication(method.DeclaringType!)
            ? !Declarations.IsGenerated(method)
            : method.DeclaringType!.IsAssignableTo(typeof(Delegate));

    private Action<object> Compile()
    {
        var owner = constructor.DeclaringType!;
        var method = new DynamicMethod(".init", null, [typeof(object)], owner.Module, skipVisibility: true);
        var output = method.GetILGenerator();
        foreach (var local in constructor.GetMethodBody()!.LocalVariables)
        {
            output.DeclareLocal(local.LocalType, local.IsPinned);
        }

        var labels = code.ToDictionary(static one => one.Offset, _ => output.DefineLabel());
        foreach (var one in code)
        {
            output.MarkLabel(labels[one.Offset]);
            Emit(output, one.Code, one.IsBranch ? labels[(int)one.Operand!] : one.Operand);
            if (one.Argument == 0)
            {
                output.Emit(owner.IsValueType ? OpCodes.Unbox : OpCodes.Castclass, owner);
            }
        }

        output.Emit(OpCodes.Ret);
        return method.CreateDelegate<Action<object>>();
    }

    private static void Emit(ILGenerator output, OpCode code, object? operand)
    {
        Action emit = operand switch
        {
            int index when code.OperandType == OperandType.InlineVar => () => output.Emit(code, (short)index),
            int number => () => output.Emit(code, number),
            long number => () => output.Emit(code, number),
            float number => () => output.Emit(code, number),
            double number => () => output.Emit(code, number),
            string text => () => output.Emit(code, text),
            Label label => () => output.Emit(code, label),
            FieldInfo member => () => output.Emit(code, member),
            ConstructorInfo member => () => output.Emit(code, member),
            MethodInfo member => () => output.Emit(code, member),
            Type type => () => output.Emit(code, type),
            _ => () => output.Emit(code),
        };
        emit();
    }
}
