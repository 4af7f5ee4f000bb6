using System.Collections;
using System.Reflection;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Races;

/// <summary>
/// What is known about the thread safety of the base library's types. A type that is not known to be thread-safe or immutable is assumed to
/// be unsafe.
/// </summary>
internal static class ThreadSafety
{
    /// <summary>Whether an assembly comes with the runtime.</summary>
    public static bool IsBaseLibrary(Assembly assembly) =>
        Path.GetDirectoryName(assembly.Location) == Path.GetDirectoryName(typeof(object).Assembly.Location)
        && assembly.GetName().Name!.Split('.') is ["System", ..] or ["Microsoft", "Win32" or "CSharp" or "VisualBasic", ..];

    /// <inheritdoc cref="IsBaseLibrary(Assembly)"/>
    public static bool IsBaseLibrary(string assemblyName) =>
        assemblyName.Split('.') is ["System" or "netstandard" or "mscorlib", ..] or ["Microsoft", "Win32" or "CSharp" or "VisualBasic", ..]
        && File.Exists(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), $"{assemblyName}.dll"));

    /// <summary>Whether calls on this type create a happens-before order between the calling threads.</summary>
    public static bool Synchronizes(Type type) => Shape.IsIn(type, "System.Threading") || Shape.IsIn(type, "System.Collections.Concurrent");

    public static Safety Of(Type type)
    {
        if (IsListed(type, KnownTypes.Unsafe) || type.Name == "Builder")
        {
            return Safety.Unsafe;
        }

        // Neither a safe base class nor a name says anything about the state that another library adds.
        if (!IsBaseLibrary(type.Assembly) && Array.Exists(Shape.FieldsOf(type), IsForeignState))
        {
            return Safety.Unverified;
        }

        // Its builders derive from the immutable types of reflection.
        if (Shape.IsIn(type, "System.Reflection.Emit"))
        {
            return Safety.Unverified;
        }

        // The names of the wrappers that the Synchronized methods return start with Sync.
        if (IsListed(type, KnownTypes.Synchronized) || type.Name.StartsWith("Sync", StringComparison.Ordinal))
        {
            return Safety.Synchronized;
        }

        if (IsListed(type, KnownTypes.Immutable) || IsStateless(type))
        {
            return Safety.Immutable;
        }

        return IsListed(type, KnownTypes.Unverified) ? Safety.Unverified : Safety.Unsafe;
    }

    /// <summary>What a member does with an object of a type that is not safe.</summary>
    public static Use UseOf(Type type, string member) =>
        member switch
        {
            // Count setting a list item as a read, because threads may safely set different items.
            "set_Item" when typeof(IList).IsAssignableFrom(type) => Use.Read,
            "Create" when type == typeof(NullabilityInfoContext) => Use.Write,
            "Copy" or "Compute" => Use.Read,
            "Reverse" when type.GetInterface("ISet`1") is not null => Use.Read,
            "CopyTo" or "CopyToAsync" when typeof(Stream).IsAssignableFrom(type) => Use.Write,
            "Encrypt" or "Decrypt" when type.Name is "AesGcm" or "AesCcm" or "ChaCha20Poly1305" => Use.Write,

            // An activity keeps these in lists with locks.
            "SetTag" or "AddTag" or "AddEvent" or "AddBaggage" when type == typeof(System.Diagnostics.Activity) => Use.None,

            // A Hashtable supports one writer together with any number of readers.
            "get_Item" or "Contains" or "ContainsKey" when typeof(Hashtable).IsAssignableFrom(type) => Use.None,
            "Dispose" when typeof(IEnumerator).IsAssignableFrom(type) => Use.None,
            _ => MemberNames.UseOf(member),
        };

    private static bool IsListed(Type? type, string[] names) =>
        type is not null
        && type != typeof(object)
        && (
            names.Contains((type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName)
            || Array.Exists(names, space => Shape.IsIn(type, space))
            || (type.BaseType is { Name: not "CriticalFinalizerObject" } parent && IsListed(parent, names))
        );

    private static bool IsForeignState(FieldInfo field) => !IsConstant(field) && !IsBaseLibrary(field.Module.Assembly);

    private static bool IsConstant(FieldInfo field) => field.IsInitOnly && Shape.IsScalar(field.FieldType);

    /// <summary>
    /// Comparers, the enumerators that all empty collections share, and types with only read-only scalars. EmptyContent inherits a buffer
    /// and headers. For the enumerators of arrays with items, see <see cref="UnsafeMembers"/>.
    /// </summary>
    private static bool IsStateless(Type type) =>
        (MemberNames.Has(["Empty", "GenericEmpty", "DocumentXPathNodeIterator_Empty"], type.Name) && type.Name != "EmptyContent")
        || type.Name is "SZGenericArrayEnumerator`1" or "EnumeratorObject"
        || type.GetInterfaces().Any(static one => one.Name is "IComparer`1" or "IEqualityComparer`1" || one == typeof(IComparer))
        || Shape.IsScalar(type)
        || Array.TrueForAll(Shape.FieldsOf(type), IsConstant);
}
