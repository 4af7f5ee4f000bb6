using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization;

/// <summary>The two steps that each plain record takes, as generated methods. Reflection would make it slower than a plain contract.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = OnTheJit)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = OnTheJit)]
[UnconditionalSuppressMessage("Trimming", "IL2076", Justification = OnTheJit)]
internal static class Emitted
{
    private const string OnTheJit = "It runs only with dynamic code.";

    /// <summary>Returns a factory of objects that no constructor has seen, with values in some fields.</summary>
    public static Func<object> Blank(Type type, (FieldInfo Field, object Value)[] values)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported || !type.IsValueType)
        {
            return () =>
            {
                var made = Declarations.Blank(type);
                foreach (var (field, value) in values)
                {
                    field.SetValue(made, value);
                }

                return made;
            };
        }

        var method = new DynamicMethod(nameof(Blank), typeof(object), [typeof(object[])], type.Module, skipVisibility: true);
        var code = method.GetILGenerator();
        var local = code.DeclareLocal(type);
        foreach (var (i, (field, _)) in values.Index())
        {
            code.Emit(OpCodes.Ldloca, local);
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldc_I4, i);
            code.Emit(OpCodes.Ldelem_Ref);
            code.Emit(OpCodes.Unbox_Any, field.FieldType);
            code.Emit(OpCodes.Stfld, field);
        }

        code.Emit(OpCodes.Ldloc, local);
        code.Emit(OpCodes.Box, type);
        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Func<object>>(Array.ConvertAll(values, static one => one.Value));
    }

    /// <summary>
    /// Returns <c>old =&gt; new T(old.A, old.B) is var made &amp;&amp; made.A == old.A &amp;&amp; made.B == old.B</c>, in which objects are compared by
    /// reference. Returns null without dynamic code.
    /// </summary>
    public static Predicate<object>? KeepsArguments(ConstructorInfo constructor, FieldInfo[] fields)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            return null;
        }

        var type = constructor.DeclaringType!;
        var method = new DynamicMethod(
            nameof(KeepsArguments),
            typeof(bool),
            [typeof(object), typeof(object)],
            type.Module,
            skipVisibility: true
        );
        var code = method.GetILGenerator();
        var (old, made) = (code.DeclareLocal(type), code.DeclareLocal(type));
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Unbox_Any, type);
        code.Emit(OpCodes.Stloc, old);
        Array.ForEach(fields, field => Load(old, field));
        code.Emit(OpCodes.Newobj, constructor);
        code.Emit(OpCodes.Stloc, made);
        code.Emit(OpCodes.Ldc_I4_1);
        foreach (var field in fields)
        {
            var comparer = field.FieldType.IsValueType ? typeof(EqualityComparer<>).MakeGenericType(field.FieldType) : null;
            if (comparer is null)
            {
                Load(old, field);
                Load(made, field);
                code.Emit(OpCodes.Ceq);
            }
            else
            {
                code.Emit(OpCodes.Call, comparer.GetProperty(nameof(EqualityComparer<>.Default))!.GetMethod!);
                Load(old, field);
                Load(made, field);
                code.Emit(OpCodes.Callvirt, comparer.GetMethod(nameof(Equals), [field.FieldType, field.FieldType])!);
            }

            code.Emit(OpCodes.And);
        }

        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Predicate<object>>(type);

        void Load(LocalBuilder owner, FieldInfo field)
        {
            code.Emit(OpCodes.Ldloc, owner);
            code.Emit(OpCodes.Ldfld, field);
        }
    }
}
