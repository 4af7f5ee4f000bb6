using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks that make random numbers and hash codes deterministic. Hash codes otherwise differ between processes, and they choose buckets and
/// lock stripes, so the same seed would not reproduce a failure. Invariant: all ways to hash a value give the same result.
/// </summary>
internal static class EntropyHooks
{
    private static readonly ConditionalWeakTable<object, object> s_identities = [];
    private static readonly ConditionalWeakTable<Type, Func<object, int>> s_hashers = [];

    [Replaces(typeof(Random))]
    public static Random Shared() => VirtualHost.Current?.Shared ?? Random.Shared;

    [Replaces(typeof(Random))]
    public static Random NewRandom() => VirtualHost.Current is { } host ? new(host.NextSeed()) : new();

    [Replaces(typeof(Guid))]
    public static Guid NewGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        Shared().NextBytes(bytes);
        MemoryMarshal.AsRef<int>(bytes) ^= VirtualHost.Current?.GuidSalt ?? 0;
        bytes[7] = (byte)((bytes[7] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new(bytes);
    }

    [Replaces]
    public static int GetHashCode(object value) =>
        value is string text ? GetHashCode(text, StringComparison.Ordinal) : s_hashers.GetValue(value.GetType(), HasherOf)(value);

    [Replaces]
    public static int GetHashCode(string text) => GetHashCode(text, StringComparison.Ordinal);

    [Replaces]
    public static int GetHashCode(string text, StringComparison comparison) => GetHashCode(text.AsSpan(), comparison);

    [Replaces(typeof(string))]
    public static int GetHashCode(ReadOnlySpan<char> text) => GetHashCode(text, StringComparison.Ordinal);

    [Replaces(typeof(string))]
    public static int GetHashCode(ReadOnlySpan<char> text, StringComparison comparison) =>
        OfText(StringComparer.FromComparison(comparison), text)!.Value;

    [Replaces]
    public static int GetHashCode(StringComparer comparer, string text) => OfText(comparer, text) ?? comparer.GetHashCode(text);

    [Replaces]
    public static int GetHashCode<T>(EqualityComparer<T> comparer, T value) => GetHashCode((IEqualityComparer<T>)comparer, value);

    [Replaces]
    public static int GetHashCode<T>(IEqualityComparer<T> comparer, T value)
        where T : allows ref struct
    {
        var isOwn = typeof(T).IsPrimitive || typeof(T).IsByRefLike || comparer.GetType().Assembly != typeof(object).Assembly;
        return (isOwn ? null : RuntimeHelpers.Box(ref Unsafe.As<T, byte>(ref value), typeof(T).TypeHandle)) switch
        {
            { } any when comparer is ReferenceEqualityComparer => Identity.GetHashCode(any),
            string text when OfText(comparer, text) is { } hash => hash,
            { } any
                when comparer.GetType().Name is "GenericEqualityComparer`1" or "ObjectEqualityComparer`1" or "NullableEqualityComparer`1" =>
                GetHashCode(any),
            _ => comparer.GetHashCode(value!),
        };
    }

    [Replaces]
    public static int GetHashCode<TOther, T>(IAlternateEqualityComparer<TOther, T> comparer, TOther value)
        where TOther : allows ref struct
        where T : allows ref struct =>
        (typeof(TOther) == typeof(ReadOnlySpan<char>) ? OfText(comparer, Unsafe.As<TOther, ReadOnlySpan<char>>(ref value)) : null)
        ?? comparer.GetHashCode(value);

    /// <summary>Replaces a call of <see cref="object.GetHashCode"/> on a struct or a type parameter.</summary>
    public static int OfVariable<T>(ref T value) => typeof(T).IsPrimitive || value is null ? value!.GetHashCode() : GetHashCode(value);

    private static int? OfText(object comparer, ReadOnlySpan<char> text)
    {
        var hash = default(HashCode);
        if (StringComparer.IsWellKnownOrdinalComparer(comparer as IEqualityComparer<string?>, out var ignoresCase))
        {
            foreach (var one in ignoresCase ? text.ToString().ToUpperInvariant() : text)
            {
                hash.Add(one);
            }
        }
        else if (StringComparer.IsWellKnownCultureAwareComparer(comparer as IEqualityComparer<string?>, out var culture, out var options))
        {
            hash.AddBytes(culture.GetSortKey(text.ToString(), options).KeyData);
        }
        else
        {
            return null;
        }

        return hash.ToHashCode();
    }

    private static Func<object, int> HasherOf(Type type)
    {
        var owner = type.GetMethod(nameof(GetHashCode), BindingFlags.Instance | BindingFlags.Public, [])?.DeclaringType;
        if (owner == typeof(object))
        {
            return Identity.GetHashCode;
        }

        if (owner == typeof(ValueType) || LibraryHashes.IsComparedByFields(type))
        {
            var fields = Shape.FieldsOf(type);
            return value => fields.Aggregate(0, (hash, field) => HashCode.Combine(hash, field.GetValue(value)));
        }

        // A subclass with a hash code of its own, such as a user's kind of Uri, keeps it. A Type does not: it can equal the runtime's.
        return typeof(Type).IsAssignableFrom(type) || ThreadSafety.IsBaseLibrary(owner!.Assembly)
            ? static value => LibraryHashes.TextOf(value) is { } text ? GetHashCode(text, StringComparison.Ordinal) : value.GetHashCode()
            : static value => value.GetHashCode();
    }

    /// <summary>The hash of an object's identity.</summary>
    /// <remarks>
    /// An object draws its number once. So literals, empty arrays and metadata, which all tests of a process share, draw none: a test would
    /// get other random numbers after another test than alone.
    /// </remarks>
    internal static class Identity
    {
        [Replaces(typeof(RuntimeHelpers))]
        public static int GetHashCode(object? value) =>
            value switch
            {
                null or Array { Length: 0 } => 0,
                string or MemberInfo or Module or Assembly when value.GetType().Assembly == typeof(object).Assembly =>
                    EntropyHooks.GetHashCode(value as string ?? LibraryHashes.TextOf(value) ?? "", StringComparison.Ordinal),
                _ => (int)s_identities.GetValue(value, static _ => VirtualHost.Current?.NextSeed() ?? 0),
            };
    }
}
