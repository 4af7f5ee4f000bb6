using System.Reflection;
using System.Reflection.Emit;

namespace Wetware.Client.Serialization.Code;

/// <summary>
/// Finds the fields in which an object keeps its hash code. The hash codes of strings differ between processes, so a set that loaded a
/// stored one would not find its own items. A comparison within one process cannot see that.
/// </summary>
internal static class HashFields
{
    /// <summary>Those that <c>GetHashCode</c> fills itself, as in <c>_hash ??= HashCode.Combine(Text)</c>.</summary>
    public static IEnumerable<FieldInfo> LazyOf(Type type) =>
        EffectsOf(type) is { Hashes: true } effects ? effects.Writes.Intersect(effects.Reads).Where(IsNumber) : [];

    /// <summary>Those that <c>GetHashCode</c> only returns, after the code that makes or changes the object has hashed it.</summary>
    public static IEnumerable<FieldInfo> EagerOf(Type type)
    {
        if (EffectsOf(type) is not { Hashes: false } hash)
        {
            return [];
        }

        return from field in hash.Reads.Where(IsNumber)
            from method in Declarations.MethodsOf(type).Concat<MethodBase>(Declarations.ConstructorsOf(type))
            let code = Instruction.Of(method)
            let effects = new MethodEffects(type, code)
            where effects.Hashes && (effects.Writes.Contains(field) || (method.IsStatic && Array.Exists(code, Creates)))
            select field;

        bool Creates(Instruction one) => one.Code == OpCodes.Newobj && ((MethodBase)one.Operand!).DeclaringType == type;
    }

    /// <summary>The <c>GetHashCode</c> that the application has written; null if there is none.</summary>
    public static MethodInfo? MethodOf(Type type) =>
        Declarations.MethodsOf(type).FirstOrDefault(static one => one.Name == nameof(GetHashCode) && one.GetParameters() is [])
            is { } method
        && !Declarations.IsGenerated(method)
            ? method
            : null;

    private static MethodEffects? EffectsOf(Type type) => MethodOf(type) is { } method ? new(type, method) : null;

    /// <summary>A flag counts, because it can say that the hash code has been computed.</summary>
    private static bool IsNumber(FieldInfo field) =>
        !field.IsStatic && (Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType).IsPrimitive;
}
