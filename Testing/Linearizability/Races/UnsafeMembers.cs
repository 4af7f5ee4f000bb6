using System.Collections;
using System.Reflection;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Races;

/// <summary>The members that can need a lock, although threads may otherwise share their type of the base library.</summary>
internal static class UnsafeMembers
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>What the member does with its object, and in which states (null: in all). Null if it is as safe as its type.</summary>
    public static (Use Use, Predicate<object>? When)? Of(Type type, string member) =>
        (type.Name, member) switch
        {
            // It closes the resource sets that a reader uses outside the lock.
            ("ResourceManager", "ReleaseAllResources") => (Use.Write, null),
            ("ResourceManager", "GetString" or "GetObject" or "GetStream" or "GetResourceSet") => (Use.Read, null),

            // Its events combine their handlers without Interlocked, so one can be lost.
            ("XmlSerializer", _) when MemberNames.Has(["add_", "remove_"], member) => (Use.Write, null),
            ("Lazy`1", "get_Value") => (Use.Write, CreatesWithoutLock(type)),
            ("Lazy`2", _) => Of(type.BaseType!, member),

            // It finds its matches lazily, until it has the last one.
            ("MatchCollection", _) when type.GetField("_done", Hidden) is { } done => (Use.Write, one => done.GetValue(one) is false),

            // An enumerator has a position, however safe its collection is.
            ("SZGenericArrayEnumerator`1" or "EnumeratorObject", "MoveNext" or "Reset") => (Use.Write, HasItems(type)),
            (_, "MoveNext") when type.IsClass && Shape.IsIn(type, "System.Collections.Concurrent") => (Use.Write, null),

            // A compiled expression is not rewritten, and can do anything with its Constants and Locals.
            ("Closure", _) when type.GetFields() is var fields => (Use.Unfollowed, one =>
                Array.Exists(fields, field => field.GetValue(one) is Array { Length: > 0 })
            ),

            // Enumerating a synchronized wrapper needs its SyncRoot. Its writes take that lock inside their calls, out of sight.
            (_, MemberNames.Enumerated or "get_Keys" or "get_Values")
                when type.IsAssignableTo(typeof(ICollection)) && ThreadSafety.Of(type) == Safety.Synchronized => (Use.Unfollowed, null),
            _ => null,
        };

    /// <summary>A lazy value has a mode only until it is created. One whose factory has thrown does not change any more.</summary>
    private static Predicate<object> CreatesWithoutLock(Type lazy)
    {
        var mode = lazy.GetProperty("Mode", Hidden);
        var isFaulted = lazy.GetProperty("IsValueFaulted", Hidden);
        return one => mode?.GetValue(one) is LazyThreadSafetyMode.None && isFaulted?.GetValue(one) is false;
    }

    /// <summary>All empty arrays of a type share one enumerator.</summary>
    private static Predicate<object>? HasItems(Type enumerator) =>
        enumerator.GetField("_array", Hidden) is { } items ? one => items.GetValue(one) is Array { Length: > 0 } : null;
}
