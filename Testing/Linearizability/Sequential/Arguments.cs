using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Linearizability.Sequential;

/// <summary>Generates the arguments of operations.</summary>
internal static class Arguments
{
    public static Arbitrary<object?[]> None => Gen.Constant<object?[]>([]).ToArbitrary();

    /// <summary>FsCheck's default, but with few different strings, characters and GUIDs. A race usually needs two calls with one key.</summary>
    public static Arbitrary<T> Default<T>()
    {
        var numbers = Gen.Sized(static size => Gen.Choose(0, Math.Max(1, size / 4)));
        var letters = numbers.Select(static number => (char)('a' + (number % 26)));
        return ArbMap
            .Default.MergeArb(Arb.From(letters, static letter => letter == 'a' ? [] : ['a']))
            .MergeArb(Arb.From(letters.Select(static letter => $"{letter}"), static text => text == "a" ? [] : ["a"]))
            .MergeArb(numbers.Select(static number => new Guid(number + 1, 0, 0, new byte[8])).ToArbitrary())
            .ArbFor<T>();
    }

    public static Arbitrary<object?[]> One<T>(Arbitrary<T> values) =>
        values.Convert(static one => new object?[] { one }, static all => (T)all[0]!);

    public static Arbitrary<object?[]> Two<T1, T2>() =>
        Default<(T1, T2)>().Convert(static both => new object?[] { both.Item1, both.Item2 }, static all => ((T1)all[0]!, (T2)all[1]!));
}
