using System.Reflection;
using System.Reflection.Emit;

namespace Wetware.Client.Serialization.Released;

/// <summary>The fields that some code uses, directly or through the application's methods that it calls. The code is read, never run.</summary>
internal sealed class MethodEffects
{
    /// <summary>The most methods that are followed, so that a call into a large library does not delay the start.</summary>
    private const int MethodsMax = 128;

    public MethodEffects(Type owner, MethodBase? method)
        : this(owner, Instruction.Of(method)) { }

    /// <param name="owner">The type whose overrides virtual calls reach.</param>
    /// <param name="code">The instructions.</param>
    public MethodEffects(Type owner, Instruction[] code)
    {
        HashSet<MethodBase> seen = [];
        var open = new Queue<Instruction>(code);
        while (open.TryDequeue(out var next))
        {
            Throws |= next.Code == OpCodes.Throw;
            if (next.Operand is FieldInfo field)
            {
                (next.Code == OpCodes.Stfld || next.Code == OpCodes.Stsfld ? Writes : Reads).Add(field);
            }
            else if (next.Operand is MethodBase called)
            {
                if (!Declarations.IsOfApplication(called.DeclaringType!))
                {
                    Calls.Add(called);
                }
                else if (next.Code != OpCodes.Newobj && seen.Count < MethodsMax && seen.Add(called))
                {
                    Array.ForEach(
                        Instruction.Of(next.Code == OpCodes.Callvirt ? Declarations.OverrideOf(called, owner) : called),
                        open.Enqueue
                    );
                }
            }
        }
    }

    public HashSet<FieldInfo> Reads { get; } = [];

    public HashSet<FieldInfo> Writes { get; } = [];

    public bool Throws { get; }

    /// <summary>The methods of .NET that it calls, whose effects are unknown.</summary>
    public HashSet<MethodBase> Calls { get; } = [];

    /// <summary>The field of a getter like <c>Name =&gt; _name</c>; null for any other code.</summary>
    public static FieldInfo? FieldReturnedBy(MethodInfo? getter) =>
        Instruction.EssenceOf(getter) is [{ Argument: 0 }, { Operand: FieldInfo field } load] && load.Code == OpCodes.Ldfld ? field : null;

    /// <summary>The field of a setter like <c>_name = value</c>; null for any other code.</summary>
    public static FieldInfo? FieldAssignedBy(MethodInfo? setter) =>
        Instruction.EssenceOf(setter) is [{ Argument: 0 }, { Argument: 1 }, { Operand: FieldInfo field } store]
        && store.Code == OpCodes.Stfld
            ? field
            : null;
}
