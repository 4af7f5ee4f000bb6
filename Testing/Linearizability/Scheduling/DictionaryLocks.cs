using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// The locks within a <see cref="ConcurrentDictionary{TKey,TValue}"/>. The core library is not rewritten, so they are real locks, and it
/// holds one while it calls the rewritten <c>Equals</c> of a key or value. If a thread stopped there, the next would block for ever.
/// </summary>
internal static class DictionaryLocks
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>Returns the field with the tables, if an object is such a dictionary.</summary>
    public static FieldInfo? TablesOf(object? dictionary)
    {
        for (var type = dictionary is IDictionary ? dictionary.GetType() : null; type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ConcurrentDictionary<,>))
            {
                return type.GetField("_tables", Private);
            }
        }

        return null;
    }

    /// <summary>Whether the current thread holds a lock of the dictionary.</summary>
    public static bool IsAnyHeld(object? dictionary) =>
        TablesOf(dictionary)?.GetValue(dictionary) is { } tables
        && tables.GetType().GetField("_locks", Private)?.GetValue(tables) is object[] locks
        && Array.Exists(locks, Monitor.IsEntered);
}
