using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Wetware.Client.Serialization;

/// <summary>Lists the values in a comparer's fields. Two comparers of one class can act differently.</summary>
/// <remarks><c>new Prefix(3)</c> cannot replace <c>new Prefix(99)</c>. A field that is no setting, such as a counter, needs <c>[JsonIgnore]</c>.</remarks>
internal static class ComparerSettings
{
    /// <summary>A comparer can refer to the whole state, so only this many values are listed, to this depth.</summary>
    private const int ValuesMax = 256;
    private const int DepthMax = 4;

    /// <summary>All its values. For those beyond the limits, the list has an object that equals no other, because they are unchecked.</summary>
    public static IEnumerable<object?> All(object? comparer) =>
        Walk(comparer, DepthMax).Take(ValuesMax + 1).Select(static (value, i) => i < ValuesMax ? value : new object());

    private static IEnumerable<object?> Walk(object? value, int depthLeft)
    {
        if (value is null || IsSingle(value))
        {
            return [value];
        }

        var parts = PartsOf(value);
        if (depthLeft == 0)
        {
            return !parts.Any() ? [value.GetType()] : [new object()];
        }

        return parts.SelectMany(part => Walk(part, depthLeft - 1)).Prepend(value.GetType());
    }

    private static IEnumerable<object?> PartsOf(object value) =>
        value switch
        {
            Delegate handler => [IdentityOf(handler.Method), handler.Target],
            ICollection items => items.Cast<object?>(),
            _ => FieldsOf(value.GetType()).Select(field => field.GetValue(value)),
        };

    /// <summary>The compiler copies the lambda of an initializer for each constructor. Copies have the same bytes, which are only compared.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Without a body, the method itself is compared.")]
    private static object IdentityOf(MethodInfo method) =>
        method.Name.StartsWith("<.ctor>", StringComparison.Ordinal)
        && Declarations.Try(method.GetMethodBody)?.GetILAsByteArray() is { } body
            ? $"{method.DeclaringType} {Convert.ToHexString(body)}"
            : method;

    private static IEnumerable<FieldInfo> FieldsOf(Type type)
    {
        if (Declarations.IsOfApplication(type))
        {
            return Declarations.FieldsOf(type).Where(static one => !Declarations.IsIgnored(Declarations.DeclarationOf(one)));
        }

        return type.IsValueType || Comparers.WrapsDelegate(type) ? Declarations.OwnFieldsOf(type) : [];
    }

    private static bool IsSingle(object value) =>
        value is string or Enum or StringComparer or CultureInfo or CompareInfo or MethodInfo
        || (value is ValueType and IComparable && !value.GetType().IsGenericType && !Declarations.IsOfApplication(value.GetType()));
}
