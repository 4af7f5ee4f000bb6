using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Machines;

/// <summary>
/// Gives a new machine another state without a command. Each object that it has in common with another instance is replaced in turn by a
/// copy with one change: a higher number, or one item in a collection. The common objects themselves are only read.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class InjectedVariants
{
    private const string Trimmed = "A member that is trimmed gives no variant. Sharing then shows at the first change.";

    /// <summary>How many references are followed from the machine.</summary>
    private const int DepthMax = 3;

    /// <summary>Reads a spare instance with each variant. Between two reads, it has its own objects.</summary>
    public static IEnumerable<T> Read<T>(IReplicatedMachine spare, IReplicatedMachine other, Func<IReplicatedMachine, T> read)
    {
        foreach (var field in spare.GetType() == other.GetType() ? FieldsOf(spare.GetType()) : [])
        {
            var common = field.GetValue(spare);
            foreach (var variant in ReferenceEquals(common, field.GetValue(other)) ? VariantsOf(common, DepthMax) : [])
            {
                field.SetValue(spare, variant);
                var result = read(spare);
                field.SetValue(spare, common);
                yield return result;
            }
        }
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null || IsOfLibrary(type)
            ? []
            : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
                .Concat(FieldsOf(type.BaseType));

    /// <summary>Loggers, clocks, clients and contracts have no state of the machine.</summary>
    private static bool IsOfLibrary(Type type) =>
        type.Assembly == typeof(Client.WetwareSession).Assembly || type.Namespace?.Split('.')[0] is "System" or "Microsoft";

    private static IEnumerable<object> VariantsOf(object? value, int depth) =>
        value switch
        {
            int or long or uint or ulong or short or ushort or byte or double or float or decimal => Try(() => Raise(value)),
            IEnumerable when IsOfLibrary(value.GetType()) => Try(() => WithOneItem(value.GetType())),
            // A copy of an object that owns a resource would use that too.
            null or IDisposable or IAsyncDisposable or Delegate => [],
            _ when depth == 0 => [],
            _ => FieldsOf(value.GetType())
                .SelectMany(field => VariantsOf(field.GetValue(value), depth - 1).Select(part => With(value, field, part))),
        };

    private static object Raise(object number) =>
        Convert.ChangeType(Convert.ToDecimal(number, CultureInfo.InvariantCulture) + 1, number.GetType(), CultureInfo.InvariantCulture);

    private static object? WithOneItem(Type collection)
    {
        var parts = collection.GenericTypeArguments;
        var add = Array.Find(collection.GetMethods(), method =>
            method.Name is "Add" or "TryAdd" or "Enqueue" or "Push"
            && method.GetParameters().Select(static one => one.ParameterType).SequenceEqual(parts)
        );
        var made = add is null ? null : Activator.CreateInstance(collection);
        _ = add?.Invoke(
            made,
            Array.ConvertAll(parts, static part => part == typeof(string) ? "1" : Unfinalized(RuntimeHelpers.GetUninitializedObject(part)))
        );
        return made;
    }

    private static object With(object original, FieldInfo field, object part)
    {
        var copy = Unfinalized(Clone(original));
        field.SetValue(copy, part);
        return copy;
    }

    [SuppressMessage("Usage", "CA1816", Justification = "No constructor has made the object, so it has nothing to release.")]
    private static object Unfinalized(object made)
    {
        GC.SuppressFinalize(made);
        return made;
    }

    private static object[] Try(Func<object?> make)
    {
        try
        {
            return make() is { } made ? [made] : [];
        }
        catch (Exception)
        {
            // The number is the highest, or the type has no such constructor.
            return [];
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object Clone(object original);
}
