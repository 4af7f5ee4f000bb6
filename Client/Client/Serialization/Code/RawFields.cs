using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization.Code;

/// <summary>Compares all fields of objects whose JSON is not ours to understand: those of .NET's classes, and those with converters.</summary>
internal static class RawFields
{
    public static bool AreEqual(object? one, object? other) => AreEqual(one, other, [with(ReferenceEqualityComparer.Instance)]);

    private static bool AreEqual(object? one, object? other, HashSet<object> seen)
    {
        if (one is null || other is null || one.GetType() != other.GetType() || one.GetType().IsPrimitive || one is string or Enum)
        {
            return Equals(one, other);
        }

        if (ReferenceEquals(one, other) || Declarations.IsTool(one.GetType()) || !seen.Add(one))
        {
            return true;
        }

        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            return false;
        }

        // The fields of a collection also tell its capacity and its history.
        if (one is ICollection items)
        {
            var others = (ICollection)other;
            return items.Count == others.Count
                && items.Cast<object?>().Zip(others.Cast<object?>()).All(pair => AreEqual(pair.First, pair.Second, seen));
        }

        // Without metadata, no field is known, so nothing is.
        List<System.Reflection.FieldInfo> fields = [];
        for (var type = one.GetType(); type is not null; type = type.BaseType)
        {
            fields.AddRange(Declarations.OwnFieldsOf(type));
        }

        return (fields.Count > 0 || RuntimeFeature.IsDynamicCodeSupported)
            && fields.TrueForAll(field => AreEqual(field.GetValue(one), field.GetValue(other), seen));
    }
}
