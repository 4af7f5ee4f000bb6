using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization;

/// <summary>Moves the items of a collection that was read into the collection that its member needs. Safe for concurrent use.</summary>
/// <remarks>
/// Say two orders share a set that ignores case. JSON gives both the same set without a comparer. If each order converted it, they would
/// get two sets.
/// </remarks>
/// <param name="keepsIdentity">Whether all members that refer to one collection get the same result.</param>
internal sealed class Conversions(bool keepsIdentity)
{
    private readonly ConditionalWeakTable<object, List<Conversion>>? _made = keepsIdentity ? [] : null;

    /// <summary>For JSON without ids, in which no two members have the same collection.</summary>
    public static Conversions Separate { get; } = new(keepsIdentity: false);

    /// <inheritdoc cref="Items.Convert"/>
    public object Convert(object items, Type type, object? comparer = null) =>
        Once(items, type, comparer, () => Items.Convert(items, type, comparer));

    /// <summary>Fills a member's initial collection, and returns it. If another member has these items already, it returns that one's.</summary>
    public object Fill(object initial, object? comparer, object items) => Once(items, initial.GetType(), comparer, () =>
        {
            Items.Clear(initial);
            Items.Fill(initial, items);
            return initial;
        });

    private object Once(object items, Type type, object? comparer, Func<object> make)
    {
        if (_made is null || SharedReferences.IdentityOf(items) is null)
        {
            return make();
        }

        // Within a cycle, a member can get a collection that has not been read to its end. So the number of items must match too.
        var count = Items.Count(items);
        var made = _made.GetOrCreateValue(items);
        lock (made)
        {
            made.RemoveAll(one => one.Count != count);
            if (made.Find(one => one.Type == type && Comparers.AreEqual(one.Comparer, comparer)) is { } earlier)
            {
                return earlier.Result;
            }

            made.Add(new(type, comparer, count, make()));
            return made[^1].Result;
        }
    }

    private sealed record Conversion(Type Type, object? Comparer, int Count, object Result);
}
