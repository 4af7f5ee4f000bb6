namespace Wetware.Linearizability.Races;

/// <summary>
/// The types of the base library for each <see cref="Safety"/>. A type includes those that derive from it. Add a safe type only if its
/// source or documentation shows it to be safe. A test demands a use of each on real threads.
/// </summary>
internal static class KnownTypes
{
    public static string[] Immutable { get; } =
    [
        // No public member writes a field.
        "System.Buffers.SearchValues`1",
        "System.Collections.Frozen.FrozenDictionary`2",
        "System.Collections.Frozen.FrozenSet`1",
        "System.Collections.Immutable.ImmutableDictionary`2",
        "System.Collections.Immutable.ImmutableHashSet`1",
        "System.Collections.Immutable.ImmutableList`1",
        "System.Collections.Immutable.ImmutableSortedDictionary`2",
        "System.Collections.Immutable.ImmutableSortedSet`1",
        "System.Collections.Immutable.ImmutableStack`1",
        "System.IO.Stream+NullStream",
        "System.IO.StreamWriter+NullStreamWriter",
        "System.IO.TextWriter+NullTextWriter",
        "System.Linq.Grouping`2",
        "System.Linq.Lookup`2",
        "System.Runtime.CompilerServices.Closure",
        "System.Runtime.ExceptionServices.ExceptionDispatchInfo",
        "System.Text.CompositeFormat",
        "System.Text.Encodings.Web.TextEncoder",
        "System.Text.Json.JsonNamingPolicy",
        "System.TimeProvider",
        "System.Xml.Linq.XName",
        // They fill a cache, either atomically or with a value that is the same for all threads.
        "System.Collections.Immutable.ImmutableQueue`1",
        "System.ComponentModel.TypeConverter",
        "System.Delegate",
        "System.Linq.Expressions.Expression",
        "System.Net.Http.HttpMethod",
        "System.Reflection.Assembly",
        "System.Reflection.MemberInfo",
        "System.Resources.ResourceManager",
        "System.Text.Encoding",
        "System.TimeZoneInfo",
        "System.Uri",
        "System.Xml.Linq.XNamespace",
        // Each call has its working state to itself.
        "System.Buffers.ArrayPool`1",
        "System.Buffers.MemoryPool`1",
        "System.Random+ThreadSafeRandom",
        "System.Security.Cryptography.RandomNumberGenerator",
        "System.Text.RegularExpressions.Regex",
        "System.Xml.Serialization.XmlSerializer",
    ];

    /// <summary>They use locks or atomic operations, or refuse new settings after their first use. Their parts are judged separately.</summary>
    public static string[] Synchronized { get; } =
    [
        "System.Diagnostics.ActivitySource",
        "System.Diagnostics.DiagnosticListener",
        "System.Diagnostics.Metrics.Instrument",
        "System.Diagnostics.Metrics.Meter",
        "System.Lazy`1",
        "System.Net.Http.HttpMessageInvoker",
        "System.Progress`1",
        "System.Text.Json.JsonSerializerOptions",
        "System.WeakReference",
        "System.WeakReference`1",
    ];

    /// <summary>
    /// Only this list has namespaces. Correct programs share many of their objects: one thread may read a socket while another writes it.
    /// </summary>
    public static string[] Unverified { get; } =
    [
        "System.AppDomain",
        "System.Attribute",
        "System.Buffers.MemoryManager`1",
        "System.Buffers.ReadOnlySequenceSegment`1",
        "System.Collections.Frozen",
        "System.Collections.Generic.LinkedListNode`1",
        "System.Collections.Immutable",
        "System.ComponentModel.Component",
        "System.ComponentModel.DataAnnotations",
        "System.ComponentModel.MemberDescriptor",
        "System.ComponentModel.PropertyDescriptorCollection",
        "System.Diagnostics",
        "System.Dynamic.DynamicMetaObjectBinder",
        "System.Exception",
        "System.Globalization",
        "System.IO.Pipes",
        "System.Linq.Expressions",
        // It has locks, but threads that add and read cookies of different hosts can miss one.
        "System.Net.CookieContainer",
        "System.Net.EndPoint",
        "System.Net.Http.HttpMessageHandler",
        "System.Net.IPAddress",
        "System.Net.Security",
        "System.Net.Sockets",
        "System.Net.WebSockets",
        "System.Reflection",
        "System.Resources",
        "System.Runtime",
        "System.Security.Cryptography.AsymmetricAlgorithm",
        "System.Security.Cryptography.X509Certificates",
        "System.Text.Encodings",
        "System.Text.Json.Serialization",
        "System.Text.RegularExpressions",
        "System.Transactions",
        "System.Xml.Xsl.XslCompiledTransform",
    ];

    /// <summary>The exceptions to those lists, which change their state without a lock.</summary>
    public static Type[] Unsafe { get; } =
    [
        typeof(System.ComponentModel.ComponentResourceManager),
        typeof(System.Diagnostics.ActivityTagsCollection),
        typeof(System.Diagnostics.Stopwatch),
        typeof(System.Globalization.TextElementEnumerator),
        typeof(System.Reflection.Metadata.BlobBuilder),
        typeof(System.Reflection.NullabilityInfoContext),
        typeof(System.Security.Cryptography.X509Certificates.X509CertificateCollection),
        typeof(System.Security.Cryptography.X509Certificates.X509Chain),
        typeof(System.Security.Cryptography.X509Certificates.X509ExtensionCollection),
    ];
}
