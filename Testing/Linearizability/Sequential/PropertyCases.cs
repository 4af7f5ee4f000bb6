using System.Reflection;
using FsCheck;
using FsCheck.Fluent;
using Microsoft.FSharp.Core;

namespace Wetware.Linearizability.Sequential;

/// <summary>Makes a property of FsCheck from a test. It keeps no state, because a test framework may create it anew for each case.</summary>
internal static class PropertyCases
{
    private const BindingFlags Hidden = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>
    /// The size of the last case, unless the configuration sets another. That case shows the summary that <c>Explore</c> prints. There is no
    /// sum of all cases, because FsCheck tells a property nothing else about the end of its test.
    /// </summary>
    private const int LastSize = 100;

    /// <param name="runCase">Runs one case with the generators of FsCheck's configuration, and a seed.</param>
    public static Property Of(Func<IArbMap, ulong, FuzzSummary> runCase) =>
        WithGenerators(map =>
            Prop.ForAll(Gen.Sized(static size => Gen.Choose(0, int.MaxValue - 1).Select(seed => new Case(seed, size))).ToArbitrary(), one =>
            {
                var summary = runCase(map, (ulong)one.Seed);
                return true.ToProperty().Classify(true, one.Size == LastSize ? $"of the cases, in full: {summary}" : LabelOf(summary));
            })
        );

    /// <summary>FsCheck prints each distinct label with its share of the cases. So a label has no count that differs in each case.</summary>
    private static string LabelOf(FuzzSummary summary) =>
        "of the cases"
        + string.Concat(
            summary.Operations.Select(static one =>
                $"\n  compared: {one.Name}: {(one.DistinctResults > 1 ? "2 or more distinct results" : $"{one.DistinctResults} distinct result")}"
            )
        )
        + string.Concat(summary.Unchecked.Select(static gap => $"\n  {gap.Line}"));

    /// <summary>
    /// A property is a function of the configured generators, but FsCheck 3 has no public way to write one. Its public combinators give
    /// only generated values, without their shrinkers.
    /// </summary>
    private static Property WithGenerators(Func<IArbMap, Property> create)
    {
        var (wrap, unwrap) = (typeof(Property).GetMethod("NewProperty", Hidden), typeof(Property).GetMethod("GetGen", Hidden));
        if (wrap is null || unwrap?.GetParameters().Length != 2)
        {
            return create(ArbMap.Default).Classify(true, "unchecked: with this version of FsCheck, registered generators are not used");
        }

        Func<IArbMap, object?> body = map => unwrap.Invoke(null, [map, create(map)]);
        return (Property)wrap.Invoke(null, [Activator.CreateInstance(typeof(Function<>).MakeGenericType(unwrap.ReturnType), body)])!;
    }

    private sealed record Case(int Seed, int Size)
    {
        public override string ToString() => $"{Seed}";
    }

    private sealed class Function<TResult>(Func<IArbMap, object?> body) : FSharpFunc<IArbMap, TResult>
    {
        public override TResult Invoke(IArbMap func) => (TResult)body(func)!;
    }
}
