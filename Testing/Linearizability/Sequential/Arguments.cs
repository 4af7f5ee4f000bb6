using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Linearizability.Sequential;

/// <summary>Generates the arguments of operations.</summary>
/// <param name="configured">The generators of FsCheck's configuration. Those that the user has registered there come first.</param>
internal sealed class Arguments(IArbMap configured)
{
    private readonly ConcurrentDictionary<Type, bool> _isRegistered = [];

    public static Arbitrary<object?[]> None => Gen.Constant<object?[]>([]).ToArbitrary();

    /// <summary>
    /// FsCheck's default, but with other scalars. At a small size they have few values, because a race usually needs two calls with one
    /// key. At the largest they have a thousand, so that a limit on keys or sums is reached. Most numbers are valid as ids and amounts.
    /// </summary>
    public Arbitrary<T> Of<T>()
    {
        // FsCheck divides the size among the fields of a tuple or a record. A key must have the same values there as on its own.
        var bySize = new ConcurrentDictionary<int, Gen<T>>();
        return Arb.From(Gen.Sized(size => bySize.GetOrAdd(size, one => OfSize<T>(one).Generator)), OfSize<T>(1).Shrinker);
    }

    public static Arbitrary<object?[]> One<T>(Arbitrary<T> values) =>
        values.Convert(static one => new object?[] { one }, static all => (T)all[0]!);

    public Arbitrary<object?[]> Two<T1, T2>() =>
        Of<(T1, T2)>().Convert(static both => new object?[] { both.Item1, both.Item2 }, static all => ((T1)all[0]!, (T2)all[1]!));

    /// <summary>
    /// Swaps the first two arguments, also in a tuple; null unless they have the same type. A transfer from A to B and one from B to A may
    /// take their locks in opposite orders.
    /// </summary>
    public static object?[]? Mirror(object?[] arguments) =>
        arguments switch
        {
            [{ } first, { } second, .. var rest] when first.GetType() == second.GetType() => [second, first, .. rest],
            [ITuple { Length: < 8 } tuple] when Mirror([.. Enumerable.Range(0, tuple.Length).Select(at => tuple[at])]) is { } items =>
            [
                Activator.CreateInstance(tuple.GetType(), items),
            ],
            _ => null,
        };

    private Arbitrary<T> OfSize<T>(int size)
    {
        var numbers = Gen.Choose(0, Math.Max(size, size * size / 10));
        var keys = Gen.Choose(0, Math.Max(1, size * size / 10));
        var days = keys.Select(static key => new DateTime(2025, 1, 2, 0, 0, 0, DateTimeKind.Utc).AddDays(key));
        var map = configured;
        Use(Arb.From(keys.Select(Letter), static letter => letter == 'a' ? [] : ['a']));
        Use(Arb.From(keys.Select(static key => key < 26 ? $"{Letter(key)}" : $"k{key}"), static text => text == "a" ? [] : ["a"]));

        // Both halves differ, so that a torn copy equals none of the values.
        Use(keys.Select(static key => new Guid(key + 1, 0, 0, BitConverter.GetBytes(key + 1L))).ToArbitrary());
        Use(Mostly(numbers));
        Use(Mostly(numbers.Select(static number => (long)number)));
        Use(Mostly(numbers.Select(static number => (decimal)number)));
        Use(Mostly(numbers.Select(static number => (double)number)));
        Use(Mostly(numbers.Select(static number => TimeSpan.FromSeconds(number))));
        Use(Mostly(days));
        Use(Mostly(days.Select(static day => new DateTimeOffset(day))));
        Use(days.Select(DateOnly.FromDateTime).ToArbitrary());
        Use(keys.Select(static key => new TimeOnly(key % 24, 0)).ToArbitrary());
        return CaseGenerators.AddTo(map, typeof(T)).ArbFor<T>();

        void Use<TScalar>(Arbitrary<TScalar> values) => map = IsRegistered<TScalar>() ? map : map.MergeArb(values);

        static char Letter(int key) => (char)('a' + (key % 26));
    }

    /// <summary>A map does not list its types. But from one seed, only FsCheck's own generator gives FsCheck's own values.</summary>
    private bool IsRegistered<T>()
    {
        return configured != ArbMap.Default
            && _isRegistered.GetOrAdd(typeof(T), _ => !Sample(configured).SequenceEqual(Sample(ArbMap.Default)));

        static T[] Sample(IArbMap map) => map.GeneratorFor<T>().Sample(40, new Rnd(1), 50);
    }

    private static Arbitrary<T> Mostly<T>(Gen<T> usual)
    {
        var any = ArbMap.Default.ArbFor<T>();
        return Arb.From(Gen.Frequency((5, usual), (1, any.Generator)), any.Shrinker);
    }
}
