using System.Collections;
using System.Globalization;
using System.Reflection;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>Lists the values in a comparer's fields. Two comparers of one class can act differently.</summary>
/// <remarks>
/// <c>new Prefix(3)</c> and <c>new Prefix(99)</c> differ in a <see cref="Fixed"/> value, so one cannot replace the other. Any other
/// difference may be harmless: a counter, a cache, or a second lambda with the same code.
/// </remarks>
internal static class ComparerSettings
{
    /// <summary>A comparer can refer to the whole state, so only this many values are listed, to this depth.</summary>
    private const int ValuesMax = 256;
    private const int DepthMax = 4;

    /// <summary>Its class and its read-only single values, with those of the comparers that it wraps.</summary>
    public static IEnumerable<object?> Fixed(object? comparer) => Walk(comparer, DepthMax, isFixed: true).Take(ValuesMax);

    /// <summary>All its values. For those beyond the limits, the list has an object that equals no other, because they are unchecked.</summary>
    public static IEnumerable<object?> All(object? comparer) =>
        Walk(comparer, DepthMax, isFixed: false).Take(ValuesMax + 1).Select(static (value, i) => i < ValuesMax ? value : new object());

    private static IEnumerable<object?> Walk(object? value, int depthLeft, bool isFixed)
    {
        if (value is null || IsSingle(value))
        {
            return [value];
        }

        var parts = PartsOf(value, isFixed);
        if (depthLeft == 0)
        {
            return isFixed || !parts.Any() ? [value.GetType()] : [new object()];
        }

        return parts.SelectMany(part => Walk(part, depthLeft - 1, isFixed)).Prepend(value.GetType());
    }

    private static IEnumerable<object?> PartsOf(object value, bool isFixed)
    {
        var type = value.GetType();
        if (isFixed)
        {
            // The field of a primary constructor's parameter is named like <length>P, and is not declared as read-only.
            return from field in FieldsOf(type)
                where field.IsInitOnly || field.Name is ['<', .., '>', 'P']
                let part = field.GetValue(value)
                where part is not null && (IsSingle(part) || IsComparer(field.FieldType))
                select part;
        }

        return value switch
        {
            Delegate handler => [handler.Method, handler.Target],
            ICollection items => items.Cast<object?>(),
            _ => FieldsOf(type).Select(field => field.GetValue(value)),
        };
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type type)
    {
        if (Declarations.IsOfApplication(type))
        {
            return Declarations.FieldsOf(type).Where(static one => !Declarations.IsIgnored(Declarations.DeclarationOf(one)));
        }

        return type.IsValueType || Comparers.WrapsDelegate(type) ? Declarations.OwnFieldsOf(type) : [];
    }

    private static bool IsComparer(Type type) => Declarations.Is(type, typeof(IComparer<>), typeof(IEqualityComparer<>));

    private static bool IsSingle(object value) =>
        value is string or Enum or StringComparer or CultureInfo or CompareInfo or MethodInfo
        || (value is ValueType and IComparable && !value.GetType().IsGenericType && !Declarations.IsOfApplication(value.GetType()));
}
