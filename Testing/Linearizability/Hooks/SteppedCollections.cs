using System.Collections;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Lets threads switch between the calls that the base library makes on a concurrent dictionary that it has got as a collection. For
/// example, <c>ToList</c> reads <c>Count</c> and then calls <c>CopyTo</c>, which throws if the dictionary has grown in between. The library
/// gets a proxy, so this holds for each of its methods. Other collections need none: a <c>ConcurrentQueue</c> is enumerated as a snapshot,
/// the other concurrent collections are rewritten, and the race detector watches those that are not thread-safe.
/// </summary>
internal static class SteppedCollections
{
    public static IEnumerable<T>? Sequence<T>(IEnumerable<T>? source, int site) =>
        source is IDictionary && source is ICollection<T> items && DictionaryBehind(source) is { } dictionary
            ? new Items<T>(items, dictionary, site)
            : source;

    public static IDictionary<TKey, TValue>? Map<TKey, TValue>(IDictionary<TKey, TValue>? source, int site) =>
        source is not null && DictionaryBehind(source) is { } dictionary ? new Entries<TKey, TValue>(source, dictionary, site) : source;

    private static object? DictionaryBehind(object? source)
    {
        if (source?.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(ReadOnlyDictionary<,>))
        {
            return DictionaryBehind(type.GetProperty("Dictionary", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(source));
        }

        return DictionaryLocks.TablesOf(source) is null ? null : source;
    }

    private class Items<T>(ICollection<T> source, object dictionary, int site) : ICollection<T>, IReadOnlyCollection<T>
    {
        public int Count => Step(source).Count;

        public bool IsReadOnly => source.IsReadOnly;

        public void Add(T item) => Step(source).Add(item);

        public void Clear() => Step(source).Clear();

        public bool Contains(T item) => Step(source).Contains(item);

        public void CopyTo(T[] array, int arrayIndex) => Step(source).CopyTo(array, arrayIndex);

        public bool Remove(T item) => Step(source).Remove(item);

        public IEnumerator<T> GetEnumerator()
        {
            using var items = source.GetEnumerator();
            while (Step(items).MoveNext())
            {
                yield return items.Current;
            }
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        protected TTarget Step<TTarget>(TTarget target)
        {
            Probes.Point(site);
            Probes.Dictionary(dictionary);
            return target;
        }
    }

    private sealed class Entries<TKey, TValue>(IDictionary<TKey, TValue> source, object dictionary, int site)
        : Items<KeyValuePair<TKey, TValue>>(source, dictionary, site),
            IDictionary<TKey, TValue>
    {
        private readonly IDictionary<TKey, TValue> _source = source;

        public ICollection<TKey> Keys => Step(_source).Keys;

        public ICollection<TValue> Values => Step(_source).Values;

        public TValue this[TKey key]
        {
            get => Step(_source)[key];
            set => Step(_source)[key] = value;
        }

        public void Add(TKey key, TValue value) => Step(_source).Add(key, value);

        public bool ContainsKey(TKey key) => Step(_source).ContainsKey(key);

        public bool Remove(TKey key) => Step(_source).Remove(key);

        public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => Step(_source).TryGetValue(key, out value);
    }
}
