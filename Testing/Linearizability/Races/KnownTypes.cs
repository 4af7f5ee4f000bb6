namespace Wetware.Linearizability.Races;

/// <summary>
/// The types of the base library for each <see cref="Safety"/>. A type includes those that derive from it. Add a safe type only if its
/// source or documentation shows it to be safe. A test demands a use of each on real threads. The reasons name the members that show it
/// in the code of .NET 10. <see cref="UnsafeMembers"/> has the exceptions.
/// </summary>
internal static class KnownTypes
{
    public static string[] Immutable { get; } =
    [
        // Only constructors assign their fields, also in the derived types. Those of the immutable trees call Freeze on the root.
        "System.Buffers.SearchValues`1",
        "System.Collections.Frozen.FrozenDictionary`2",
        "System.Collections.Frozen.FrozenSet`1",
        "System.Collections.Immutable.ImmutableDictionary`2",
        "System.Collections.Immutable.ImmutableHashSet`1",
        "System.Collections.Immutable.ImmutableList`1",
        "System.Collections.Immutable.ImmutableSortedDictionary`2",
        "System.Collections.Immutable.ImmutableSortedSet`1",
        "System.Collections.Immutable.ImmutableStack`1",
        "System.Text.CompositeFormat",
        "System.Text.Encodings.Web.TextEncoder",
        "System.Text.Json.JsonNamingPolicy",
        "System.TimeProvider",
        "System.Xml.Linq.XName",
        // Their overrides do nothing, including the setters of Position, AutoFlush and NewLine.
        "System.IO.Stream+NullStream",
        "System.IO.StreamWriter+NullStreamWriter",
        "System.IO.TextWriter+NullTextWriter",
        // Once they are built, only Grouping.Trim writes: it replaces an array by one with the same items.
        "System.Linq.Grouping`2",
        "System.Linq.Lookup`2",
        // Its fields are read-only. Concurrent calls of Throw can mix only the exception's stack trace (RestoreDispatchState).
        "System.Runtime.ExceptionServices.ExceptionDispatchInfo",
        // One store fills a cache with a finished value that is equal for all threads: BackwardsReversed, the overrides of
        // GetStandardValues, GetMethodImpl, GetHashCode, RuntimeMethodInfo.Invoker.
        "System.Collections.Immutable.ImmutableQueue`1",
        "System.ComponentModel.TypeConverter",
        "System.Delegate",
        "System.Net.Http.HttpMethod",
        "System.Reflection.MemberInfo",
        // Likewise in GetDataItem. Only a clone accepts another fallback, in one store. LibraryState lists such a clone.
        "System.Text.Encoding",
        // Interlocked or a lock fills their caches: ExpressionUtils.ReturnReadOnly, RuntimeAssembly.FullName, InternalGetResourceSet,
        // DisplayName, InterlockedSetFlags, XHashtable.Add.
        "System.Linq.Expressions.Expression",
        "System.Reflection.Assembly",
        "System.Resources.ResourceManager",
        "System.TimeZoneInfo",
        "System.Uri",
        "System.Xml.Linq.XNamespace",
        // Rent takes from a slot of its thread or from a locked bucket. ArrayMemoryPool only calls the shared pool.
        "System.Buffers.ArrayPool`1",
        "System.Buffers.MemoryPool`1",
        // Each call has its working state to itself: the thread-static t_random, the system's generator, an exchanged _runner.
        "System.Random+ThreadSafeRandom",
        "System.Security.Cryptography.RandomNumberGenerator",
        "System.Text.RegularExpressions.Regex",
        // Its API reference says: "This type is thread safe."
        "System.Xml.Serialization.XmlSerializer",
    ];

    /// <summary>They use locks or atomic operations, or refuse new settings after their first use. Their parts are judged separately.</summary>
    public static string[] Synchronized { get; } =
    [
        // Interlocked or a lock guards their lists: AddListener, SubscribeInternal, Publish, GetOrCreateInstrument, ProgressChanged.
        "System.Diagnostics.ActivitySource",
        "System.Diagnostics.DiagnosticListener",
        "System.Diagnostics.Metrics.Instrument",
        "System.Diagnostics.Metrics.Meter",
        "System.Progress`1",
        // Its API reference says: "This type is thread safe."
        "System.Diagnostics.Tracing.EventSource",
        // ExecutionAndPublication locks, and PublicationOnly uses Interlocked.
        "System.Lazy`1",
        // Setters throw after the first use (CheckDisposedOrStarted, VerifyMutable), which a schedule can show. DefaultRequestHeaders
        // and Converters have no lock, and are parts.
        "System.Net.Http.HttpMessageInvoker",
        "System.Text.Json.JsonSerializerOptions",
        // Setting the target is one call of GCHandle.InternalSet.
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
        "System.Net.Http.EmptyContent",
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
    public static string[] Unsafe { get; } =
    [
        "System.ComponentModel.ComponentResourceManager",
        "System.Diagnostics.ActivityTagsCollection",
        "System.Diagnostics.Stopwatch",
        "System.Globalization.TextElementEnumerator",
        "System.Reflection.Metadata.BlobBuilder",
        "System.Reflection.NullabilityInfoContext",
        "System.Runtime.CompilerServices.ReadOnlyCollectionBuilder`1",
        "System.Security.Cryptography.X509Certificates.X509CertificateCollection",
        "System.Security.Cryptography.X509Certificates.X509Chain",
        "System.Security.Cryptography.X509Certificates.X509ExtensionCollection",
        "System.Text.Json.Serialization.ConfigurationList`1",
    ];
}
