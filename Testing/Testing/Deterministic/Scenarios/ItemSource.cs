using System.Globalization;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>
/// Generates lists of calls or faults with FsCheck. The values cannot be sent to the parent process, which does the shrinking, so it refers
/// to them by ids.
/// </summary>
/// <param name="seed">Decides the lists.</param>
/// <param name="kept">The ids of the items to use; null for all.</param>
internal sealed class ItemSource(ulong seed, string[]? kept)
{
    private const int Size = 50;
    private const int SimplerMax = 3;

    private Prng _random = new(seed);
    private int _lists;

    public List<GeneratedItem> Used { get; } = [];

    public List<T> Generate<T>(Arbitrary<T> items, int count)
    {
        var list = _lists++;
        var all = items.Generator.Sample(count, new Rnd(_random.Next()), Size);
        var values = new List<T>();
        foreach (var id in kept ?? all.Select((_, position) => $"{list}.{position}"))
        {
            var path = Array.ConvertAll(id.Split('.'), static part => int.Parse(part, CultureInfo.InvariantCulture));
            if (path[0] == list && path[1] < all.Length)
            {
                var value = path.Skip(2).Aggregate(all[path[1]], (larger, choice) => items.Shrinker(larger).ElementAt(choice));
                values.Add(value);
                Used.Add(new(id, ValueText.Of(value), items.Shrinker(value).Take(SimplerMax).Count(), value is PlannedStep));
            }
        }

        return values;
    }
}
