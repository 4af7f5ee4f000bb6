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
    /// <summary>
    /// The thread-safe types. A namespace includes its nested namespaces, and a type includes the types that derive from it.
    /// </summary>
    private static readonly string[] s_safe =
    [
        "System.Attribute",
        "System.AppDomain",
        "System.Delegate",
        "System.Exception",
        "System.Lazy`1",
        "System.Progress`1",
        "System.TimeProvider",
        "System.TimeZoneInfo",
        "System.Uri",
        "System.WeakReference",
        "System.WeakReference`1",
        "System.Random+ThreadSafeRandom",
        "System.Buffers.ArrayPool`1",
        "System.Buffers.MemoryPool`1",
        "System.Buffers.MemoryManager`1",
        "System.Buffers.ReadOnlySequenceSegment`1",
        "System.Buffers.SearchValues`1",
        "System.Collections.Frozen",
        "System.Collections.Immutable",
        "System.Collections.Generic.LinkedListNode`1",
        "System.ComponentModel.Component",
        "System.ComponentModel.DataAnnotations",
        "System.ComponentModel.MemberDescriptor",
        "System.ComponentModel.PropertyDescriptorCollection",
        "System.ComponentModel.TypeConverter",
        "System.Diagnostics",
        "System.Dynamic.DynamicMetaObjectBinder",
        "System.Globalization",
        "System.IO.Pipes",
        "System.IO.Stream+NullStream",
        "System.IO.TextWriter+NullTextWriter",
        "System.IO.StreamWriter+NullStreamWriter",
        "System.Linq.Expressions",
        "System.Linq.Grouping`2",
        "System.Linq.Lookup`2",
        "System.Net.CookieContainer",
        "System.Net.EndPoint",
        "System.Net.IPAddress",
        "System.Net.Http.HttpMessageHandler",
        "System.Net.Http.HttpMessageInvoker",
        "System.Net.Http.HttpMethod",
        "System.Net.Security",
        "System.Net.Sockets",
        "System.Net.WebSockets",
        "System.Reflection",
        "System.Resources",
        "System.Runtime",
        "System.Security.Cryptography.AsymmetricAlgorithm",
        "System.Security.Cryptography.RandomNumberGenerator",
        "System.Security.Cryptography.X509Certificates",
        "System.Text.CompositeFormat",
        "System.Text.Encoding",
        "System.Text.Encodings",
        "System.Text.Json.JsonNamingPolicy",
        "System.Text.Json.JsonSerializerOptions",
        "System.Text.Json.Serialization",
        "System.Text.RegularExpressions",
        "System.Transactions",
        "System.Xml.Linq.XName",
        "System.Xml.Linq.XNamespace",
        "System.Xml.Serialization.XmlSerializer",
        "System.Xml.Xsl.XslCompiledTransform",
    ];

    /// <summary>The types in those namespaces that change their state without a lock, with the types that derive from them.</summary>
    private static readonly Type[] s_unsafe =
    [
        typeof(System.Diagnostics.ActivityTagsCollection),
        typeof(System.Diagnostics.Stopwatch),
        typeof(System.Globalization.TextElementEnumerator),
        typeof(System.Reflection.Metadata.BlobBuilder),
        typeof(System.Security.Cryptography.X509Certificates.X509CertificateCollection),
        typeof(System.Security.Cryptography.X509Certificates.X509Chain),
        typeof(System.Security.Cryptography.X509Certificates.X509ExtensionCollection),
        typeof(NullabilityInfoContext),
    ];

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

    public static bool IsSafe(Type type)
    {
        if (Array.Exists(s_unsafe, type.IsAssignableTo) || type.Name == "Builder")
        {
            return false;
        }

        // Also thread-safe: the wrappers that the Synchronized methods return, the enumerators that all empty collections share, and
        // comparers.
        return type.Name.StartsWith("Sync", StringComparison.Ordinal)
            || type.Name.Contains("Empty", StringComparison.Ordinal)
            || type.Name is "SZGenericArrayEnumerator`1"
            || type.GetInterfaces().Any(static one => one.Name is "IComparer`1" or "IEqualityComparer`1" || one == typeof(IComparer))
            || IsListed(type)
            || IsImmutable(type);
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

            // A Hashtable supports one writer together with any number of readers.
            "get_Item" or "Contains" or "ContainsKey" when typeof(Hashtable).IsAssignableFrom(type) => Use.None,
            "Dispose" when typeof(IEnumerator).IsAssignableFrom(type) => Use.None,
            _ => MemberNames.UseOf(member),
        };

    private static bool IsListed(Type? type) =>
        type is not null
        && type != typeof(object)
        && (
            s_safe.Contains((type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName)
            || Array.Exists(s_safe, space => Shape.IsIn(type, space))
            || (type.BaseType is { Name: not "CriticalFinalizerObject" } parent && IsListed(parent))
        );

    private static bool IsImmutable(Type type) =>
        Shape.IsScalar(type) || Array.TrueForAll(Shape.FieldsOf(type), static field => field.IsInitOnly && Shape.IsScalar(field.FieldType));
}
