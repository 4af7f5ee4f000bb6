using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Wetware.Linearizability.Scheduling;
using static Mono.Cecil.Cil.Instruction;

namespace Wetware.Linearizability.Weaving;

/// <summary>Makes the loops that poll an assertion report their attempts to <see cref="FailedAssertions"/>.</summary>
/// <remarks>
/// A loop polls if a success ends it, by a jump or through a flag: <c>while (true) try { check(); return; } catch { }</c>.
/// A worker's loop goes on either way: <c>foreach (var job in jobs) try { run(job); } catch { }</c>. There, the second job's success says
/// nothing about the first job's failure.
/// </remarks>
internal static class PollingLoops
{
    /// <param name="method">A method with a body.</param>
    /// <param name="caught">Creates a call with the arguments of <see cref="FailedAssertions.OnAttemptFailed"/>.</param>
    /// <param name="passed">Creates a call with the argument of <see cref="FailedAssertions.OnAttemptPassed"/>.</param>
    public static void Instrument(MethodDefinition method, Func<Instruction> caught, Func<Instruction> passed)
    {
        var body = method.Body;
        foreach (var (number, handler) in body.ExceptionHandlers.Index().Where(static one => IsWrittenCatch(one.Item)))
        {
            body.SimplifyMacros();
            var code = body.Instructions.ToList();
            var (start, end) = (code.IndexOf(handler.TryStart), code.IndexOf(handler.TryEnd));
            var success = code[start..end].FindLast(one => one.OpCode == OpCodes.Leave && !Leads(one, start, end - 1));
            if (success is null)
            {
                continue;
            }

            var repeat = code.Skip(end).FirstOrDefault(one => Leads(one, 0, start));
            var setsFlag = SetsFlag(code[start..code.IndexOf(success)]);
            if (repeat is not null && (setsFlag || !Leads(success, code.IndexOf((Instruction)repeat.Operand), code.IndexOf(repeat))))
            {
                var (load, store) = AddVariable(method, number);
                Prepend(body, handler.HandlerStart, [Create(OpCodes.Dup), .. load(), caught(), Create(OpCodes.Dup), .. store()]);
                Prepend(body, success, [.. load(), passed()]);
            }
            else if (setsFlag)
            {
                // One attempt, such as bool Holds(Action check). Its loop is in a caller.
                Prepend(body, handler.HandlerStart, [Create(OpCodes.Dup), Create(OpCodes.Ldstr, method.FullName), caught()]);
                Prepend(body, success, [Create(OpCodes.Ldstr, method.FullName), passed()]);
            }

            bool Leads(Instruction jump, int first, int last) =>
                jump.Operand is Instruction to && code.IndexOf(to, first, last - first + 1) >= 0;
        }
    }

    /// <summary>Whether a handler is a catch, other than the one with which an async method passes an exception to its task.</summary>
    private static bool IsWrittenCatch(ExceptionHandler handler)
    {
        for (var one = handler.HandlerStart; one != handler.HandlerEnd; one = one.Next)
        {
            if (one.Operand is MethodReference { Name: "SetException" })
            {
                return false;
            }
        }

        return handler.HandlerType is ExceptionHandlerType.Catch or ExceptionHandlerType.Filter;
    }

    /// <summary>Whether code ends as <c>done = true</c>, <c>failure = null</c> or <c>return true</c> does.</summary>
    private static bool SetsFlag(List<Instruction> code) =>
        code.FindAll(static one => one.OpCode != OpCodes.Nop)
            is [.., { OpCode.Code: Code.Ldc_I4 or Code.Ldnull }, { OpCode.Code: Code.Stloc or Code.Stfld } store]
        && ((store.Operand as FieldReference)?.FieldType ?? ((VariableDefinition)store.Operand).VariableType).Name
            is nameof(Boolean)
                or nameof(Exception);

    /// <summary>Adds a variable for the loop's last exception. In an async method it is a field, so that it outlives an await.</summary>
    private static (Func<Instruction[]> Load, Func<Instruction[]> Store) AddVariable(MethodDefinition method, int number)
    {
        var (owner, local) = (method.DeclaringType, new VariableDefinition(method.Module.TypeSystem.Object));
        method.Body.Variables.Add(local);
        method.Body.InitLocals = true;
        if (method.Name != "MoveNext" || !owner.Name.StartsWith('<'))
        {
            return (() => [Create(OpCodes.Ldloc, local)], () => [Create(OpCodes.Stloc, local)]);
        }

        var added = new FieldDefinition($"<>attempt{number}", FieldAttributes.Private, local.VariableType);
        owner.Fields.Add(added);
        var field = owner.HasGenericParameters
            ? new FieldReference(added.Name, added.FieldType, owner.MakeGenericInstanceType([.. owner.GenericParameters]))
            : added;
        return (
            () => [Create(OpCodes.Ldarg_0), Create(OpCodes.Ldfld, field)],
            () => [Create(OpCodes.Stloc, local), Create(OpCodes.Ldarg_0), Create(OpCodes.Ldloc, local), Create(OpCodes.Stfld, field)]
        );
    }

    /// <summary>Inserts code before an instruction. Jumps and handlers refer to its object, so that becomes the first new one.</summary>
    private static void Prepend(MethodBody body, Instruction target, Instruction[] code)
    {
        (target.OpCode, code[0].OpCode) = (code[0].OpCode, target.OpCode);
        (target.Operand, code[0].Operand) = (code[0].Operand, target.Operand);
        foreach (var one in code.Skip(1).Append(code[0]).Reverse())
        {
            // No source line starts at this offset.
            one.Offset = -1;
            body.GetILProcessor().InsertAfter(target, one);
        }
    }
}
