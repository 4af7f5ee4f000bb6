using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Weaving;

/// <summary>Infers how the result of a call is used, from the IL instructions that follow it.</summary>
internal static class CallResults
{
    /// <summary>
    /// Whether the result goes straight into an assertion, possibly through an await. That identifies a wait that only guards against a
    /// hang, as in <c>Assert.True(done.Wait(5_000))</c> and <c>Assert.Same(work, await Task.WhenAny(work, Task.Delay(5_000)))</c>.
    /// </summary>
    public static bool IsAsserted(ReadOnlySpan<Instruction> following)
    {
        foreach (var instruction in following)
        {
            if (instruction.OpCode == OpCodes.Ret)
            {
                break;
            }

            if (
                instruction.Operand is MethodReference callee
                && HookTable.NamespaceOf(callee.DeclaringType) is not "System.Runtime.CompilerServices" and var space
                && callee.Name is not ("WhenAny" or "ConfigureAwait" or "GetAwaiter")
            )
            {
                return FailedAssertions.IsFramework(space);
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a call is a sleep or a delay that code waits for, as in <c>await Task.Delay(period)</c>. A delay that is stored or given to
    /// <c>Task.WhenAny</c> is a timeout instead.
    /// </summary>
    public static bool IsPause(MethodReference callee, ReadOnlySpan<Instruction> following)
    {
        if (callee is not { Name: "Delay", DeclaringType.FullName: "System.Threading.Tasks.Task" })
        {
            return callee is { Name: "Sleep", DeclaringType.FullName: "System.Threading.Thread" };
        }

        if (following is [{ OpCode.Code: Code.Stloc or Code.Stfld or Code.Stsfld or Code.Ret }, ..])
        {
            return false;
        }

        // Skip the getters of arguments, such as TaskScheduler.Default.
        foreach (var instruction in following)
        {
            if (
                instruction is { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodReference next }
                && !next.Name.StartsWith("get_", StringComparison.Ordinal)
            )
            {
                return next.Name is "GetAwaiter" or "ConfigureAwait" or "ContinueWith" or "Wait" || Orderings.IsRuntimeAwait(next);
            }
        }

        return false;
    }

    /// <summary>Whether a call returns a task, and the next instruction drops it.</summary>
    public static bool IsDiscardedTask(Instruction? call, Instruction next) =>
        next.OpCode == OpCodes.Pop
        && call is { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodReference callee }
        && Accesses.Resolve(callee.ReturnType, callee.DeclaringType, callee)
            is { Namespace: "System.Threading.Tasks", Name: "Task" or "Task`1" };
}
