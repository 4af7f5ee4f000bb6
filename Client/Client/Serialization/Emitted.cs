using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization;

/// <summary>Two steps of each read or write, as generated methods. Reflection would make them slower than System.Text.Json.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = OnTheJit)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = OnTheJit)]
[UnconditionalSuppressMessage("Trimming", "IL2076", Justification = OnTheJit)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = OnTheJit)]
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
    /// Returns <c>old =&gt; new T(old.A, Copy(old.B)) is var made &amp;&amp; made.A == old.A</c>, which also gives the old object some fields of the
    /// new one. A copy is compared by reference too, if it is null or can have a comparer.
    /// </summary>
    public static Predicate<object> KeepsArguments(Shape shape, FieldInfo[] taken)
    {
        var constructor = shape.Construction.Constructor!;
        var fields = Array.ConvertAll(shape.Construction.Arguments, static one => one!.Field!);
        var copiers = Array.ConvertAll(fields, field => ArgumentCopy.CopierOf(shape.Of(field.FieldType)));
        var type = constructor.DeclaringType!;
        var method = new DynamicMethod(
            nameof(KeepsArguments),
            typeof(bool),
            [copiers.GetType(), typeof(object)],
            type.Module,
            skipVisibility: true
        );
        var code = method.GetILGenerator();
        var (old, made) = (code.DeclareLocal(type), code.DeclareLocal(type));
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Unbox_Any, type);
        code.Emit(OpCodes.Stloc, old);
        var arguments = Array.ConvertAll(fields, field => code.DeclareLocal(field.FieldType));
        foreach (var (i, field) in fields.Index())
        {
            if (copiers[i] is { } copier)
            {
                code.Emit(OpCodes.Ldarg_0);
                code.Emit(OpCodes.Ldc_I4, i);
                code.Emit(OpCodes.Ldelem_Ref);
                Load(old, field);
                code.Emit(OpCodes.Box, field.FieldType);
                code.Emit(OpCodes.Callvirt, copier.GetType().GetMethod(nameof(copier.Invoke))!);
                code.Emit(OpCodes.Unbox_Any, field.FieldType);
            }
            else
            {
                Load(old, field);
            }

            code.Emit(OpCodes.Dup);
            code.Emit(OpCodes.Stloc, arguments[i]);
        }

        code.Emit(OpCodes.Newobj, constructor);
        code.Emit(OpCodes.Stloc, made);
        foreach (var field in taken)
        {
            code.Emit(OpCodes.Ldarg_1);
            code.Emit(type.IsValueType ? OpCodes.Unbox : OpCodes.Castclass, type);
            Load(made, field);
            code.Emit(OpCodes.Stfld, field);
        }

        code.Emit(OpCodes.Ldc_I4_1);
        foreach (var (i, field) in fields.Index())
        {
            var comparer = field.FieldType.IsValueType ? typeof(EqualityComparer<>).MakeGenericType(field.FieldType) : null;
            if (comparer is null)
            {
                code.Emit(OpCodes.Ldloc, arguments[i]);
                Load(made, field);
                code.Emit(OpCodes.Ceq);
                if (copiers[i] is not null && !Comparers.MayHave(shape.Of(field.FieldType)))
                {
                    code.Emit(OpCodes.Ldloc, arguments[i]);
                    code.Emit(OpCodes.Ldnull);
                    code.Emit(OpCodes.Cgt_Un);
                    code.Emit(OpCodes.Or);
                }
            }
            else
            {
                code.Emit(OpCodes.Call, comparer.GetProperty(nameof(EqualityComparer<>.Default))!.GetMethod!);
                code.Emit(OpCodes.Ldloc, arguments[i]);
                Load(made, field);
                code.Emit(OpCodes.Callvirt, comparer.GetMethod(nameof(Equals), [field.FieldType, field.FieldType])!);
            }

            code.Emit(OpCodes.And);
        }

        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Predicate<object>>(copiers);

        void Load(LocalBuilder owner, FieldInfo field)
        {
            code.Emit(OpCodes.Ldloc, owner);
            code.Emit(OpCodes.Ldfld, field);
        }
    }
}
