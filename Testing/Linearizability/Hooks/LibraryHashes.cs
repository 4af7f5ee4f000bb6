using System.Collections.Immutable;
using System.Drawing;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Xml.Linq;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Says what to hash in place of a value of the base library whose own hash code depends on an address or on the seed of the process. For
/// example, EF Core hashes the methods and properties of a query, and a <see cref="MethodInfo"/> hashes its address. Invariant: equal
/// values have equal substitutes.
/// </summary>
internal static class LibraryHashes
{
    private static readonly Type[] s_comparedByFields =
    [
        typeof(Int128),
        typeof(UInt128),
        typeof(Range),
        typeof(Complex),
        typeof(Vector2),
        typeof(Vector3),
        typeof(Vector4),
        typeof(Point),
        typeof(Size),
        typeof(Rectangle),
        typeof(CancellationToken),
        typeof(ArraySegment<>),
        typeof(Memory<>),
        typeof(ReadOnlyMemory<>),
        typeof(ImmutableArray<>),
    ];

    /// <summary>Whether two values of the type are equal exactly if all their fields are.</summary>
    public static bool IsComparedByFields(Type type) =>
        (type.Namespace == "System" && typeof(ITuple).IsAssignableFrom(type))
        || s_comparedByFields.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type);

    /// <summary>Returns the text to hash in place of the value; null if the value has none.</summary>
    public static string? TextOf(object value) =>
        value switch
        {
            Type type => type.Name,
            MemberInfo member => $"{member.DeclaringType?.Name}.{member.Name}",
            Module module => module.ScopeName,
            Assembly assembly => assembly.FullName,
            RuntimeTypeHandle handle => Type.GetTypeFromHandle(handle)?.Name,
            Delegate function => function.Method.Name,
            Uri { IsAbsoluteUri: true } uri => uri.GetComponents(UriComponents.HttpRequestUrl, UriFormat.SafeUnescaped).ToUpperInvariant(),
            Uri uri => uri.OriginalString,
            IPAddress or IPEndPoint or IPNetwork or XName or XNamespace => value.ToString(),
            DnsEndPoint end => end.Host.ToUpperInvariant(),
            HttpMethod method => method.Method.ToUpperInvariant(),
            BigInteger number => number.ToString("X", CultureInfo.InvariantCulture),
            CultureInfo culture => culture.Name,
            TimeZoneInfo zone => zone.Id.ToUpperInvariant(),
            _ => null,
        };
}
