using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization;

/// <summary>Gives collections that were read the class or the comparer that their members need. Safe for concurrent use.</summary>
/// <remarks>
/// Say two orders share a set that ignores case. JSON gives both the same set without a comparer. If each order converted it, they would
/// get two sets.
/// </remarks>
/// <param name="keepsIdentity">Whether a collection is converted only once for all members that refer to it.</param>
internal sealed class Conversions(bool keepsIdentity)
{
    private readonly ConditionalWeakTable<object, List<Conversion>>? _made = keepsIdentity ? [] : null;

    /// <summary>For JSON without ids, in which no two members have the same collection.</summary>
    public static Conversions Separate { get; } = new(keepsIdentity: false);

    /// <inheritdoc cref="Items.Convert"/>
    public object Convert(object items, Type type, object? comparer = null)
    {
        if (_made is null || SharedReferences.IdentityOf(items) is null)
        {
            return Items.Convert(items, type, comparer);
        }

        // Within a cycle, a member can get a collection that has not been read to its end. So the number of items must match too.
        var count = Items.Count(items);
        var made = _made.GetOrCreateValue(items);
        lock (made)
        {
            if (made.Find(one => one.Type == type && one.Count == count && Comparers.AreAlike(one.Comparer, comparer)) is { } earlier)
            {
                return earlier.Result;
            }

            var result = Items.Convert(items, type, comparer);
            made.RemoveAll(one => one.Count != count);
            made.Add(new(type, comparer, count, result));
            return result;
        }
    }

    private sealed record Conversion(Type Type, object? Comparer, int Count, object Result);
}
