using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Produces variants of the initial state of an application's state machine, to detect state that its instances share. It works without a
/// command, by raising a number or adding an item to a collection. It changes one place at a time, and only places outside the instance:
/// static fields and objects that instances have in common.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class StateVariants
{
    public const string Trimmed = "A member that is trimmed gives no variant. Sharing then shows at the first change.";

    public const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The maximum depth to which object references are followed from the machine.</summary>
    private const int DepthMax = 3;

    /// <summary>
    /// The amount by which a number is raised. If it were 1, a field that counts the calls of Save would reach the raised value by itself,
    /// and look like shared state.
    /// </summary>
    private const int Step = 100;

    /// <summary>
    /// Applies each variant in turn, calls <c>read</c> on the spare instance, which runs no commands, and undoes the change again.
    /// </summary>
    public static IEnumerable<T> Read<T>(IReplicatedMachine spare, IReplicatedMachine other, Func<IReplicatedMachine, T> read)
    {
        foreach (var (change, undo) in OfCommonObjects(spare, other, DepthMax).Concat(OfStaticFields(spare.GetType())))
        {
            change();
            var result = read(spare);
            undo();
            yield return result;
        }
    }

    /// <summary>
    /// Whether a type belongs to .NET or to Wetware's client, such as a logger or a clock. Its fields are not searched for the machine's
    /// state.
    /// </summary>
    public static bool IsOfLibrary(Type type) =>
        type.Assembly == typeof(Client.WetwareSession).Assembly || type.Namespace?.Split('.')[0] is "System" or "Microsoft";

    /// <summary>
    /// The variants of objects that two instances have in common. Such an object is never modified: the spare instance gets a changed copy.
    /// </summary>
    private static IEnumerable<(Action Change, Action Undo)> OfCommonObjects(object own, object other, int depth)
    {
        foreach (var field in depth > 0 && own.GetType() == other.GetType() ? FieldsOf(own.GetType()) : [])
        {
            if (field.FieldType.IsValueType || field.GetValue(own) is not { } mine || field.GetValue(other) is not { } theirs)
            {
                continue;
            }

            var isCommon = ReferenceEquals(mine, theirs) || (mine is Delegate && mine.Equals(theirs));
            foreach (var variant in isCommon ? Replacing(own, field) : OfCommonObjects(mine, theirs, depth - 1))
            {
                yield return variant;
            }
        }
    }

    /// <summary>
    /// The variants of static fields. These cannot be copied, so the field itself is changed for a moment. That is done only if Save reads
    /// it and Load writes it, because then every load of a snapshot changes the field anyway, so code that reads it faces nothing new. A
    /// constant, a cache or a counter of calls is never touched.
    /// </summary>
    private static IEnumerable<(Action Change, Action Undo)> OfStaticFields(Type machine)
    {
        var save = new StaticUses(machine, nameof(IReplicatedMachine.Save));
        var load = new StaticUses(machine, nameof(IReplicatedMachine.Load));
        foreach (var field in save.Read.Except(save.Assigned))
        {
            if (load.Assigned.Contains(field))
            {
                foreach (var variant in Replacing(null, field))
                {
                    yield return variant;
                }
            }
            else if (
                load.Read.Contains(field)
                && field.GetValue(null) is IEnumerable items
                && IsOfLibrary(items.GetType())
                && load.MayChange(items)
                && !save.MayChange(items)
                && !items.Cast<object>().Any()
                && items.GetType().GetMethod(nameof(IList.Clear), []) is { } clear
            )
            {
                yield return (() => Try(() => AddOneItem(items)), () => clear.Invoke(items, null));
            }
        }
    }

    private static IEnumerable<(Action Change, Action Undo)> Replacing(object? owner, FieldInfo field)
    {
        var original = field.GetValue(owner);
        foreach (var variant in VariantsOf(original, DepthMax))
        {
            yield return (() => field.SetValue(owner, variant), () => field.SetValue(owner, original));
        }
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null || IsOfLibrary(type) ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    private static IEnumerable<object> VariantsOf(object? value, int depth) =>
        value switch
        {
            int or long or uint or ulong or short or ushort or byte or double or float or decimal => Try(() => Raise(value)),
            IEnumerable when IsOfLibrary(value.GetType()) => Try(() => AddOneItem(Activator.CreateInstance(value.GetType())!)),
            // A disposable object is not copied, because the copy would use the same resource.
            null or IDisposable or IAsyncDisposable => [],
            _ when depth == 0 => [],
            Delegate closure => VariantsOf(closure.Target, depth)
                .SelectMany(target => Try(() => closure.Method.CreateDelegate(closure.GetType(), target))),
            _ => FieldsOf(value.GetType())
                .SelectMany(field => VariantsOf(field.GetValue(value), depth - 1).Select(part => With(value, field, part))),
        };

    private static object Raise(object number) =>
        Convert.ChangeType(Convert.ToDecimal(number, CultureInfo.InvariantCulture) + Step, number.GetType(), CultureInfo.InvariantCulture);

    private static object? AddOneItem(object collection)
    {
        var parts = collection.GetType().GenericTypeArguments;
        var add = Array.Find(collection.GetType().GetMethods(), method =>
            method.Name is "Add" or "TryAdd" or "Enqueue" or "Push"
            && method.GetParameters().Select(static one => one.ParameterType).SequenceEqual(parts)
        );
        _ = add?.Invoke(
            collection,
            Array.ConvertAll(parts, static part => part == typeof(string) ? "1" : Unfinalized(RuntimeHelpers.GetUninitializedObject(part)))
        );
        return add is null ? null : collection;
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
            // No variant is possible: the number would overflow, or the type has no suitable constructor.
            return [];
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object Clone(object original);
}
