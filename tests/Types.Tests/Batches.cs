using System.Globalization;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Types.Driver;
using Property = Wetware.Testing.Property;

namespace Wetware.Types.Tests;

/// <summary>
/// Runs a check on generated types. A compilation and a process take seconds, so a batch of types shares them, and so do the simpler
/// variants of a type that has failed. <c>WW_CASES</c> sets the number of types.
/// </summary>
internal sealed class Batches : IDisposable
{
    private const int TypesPerBatch = 250;
    private const int ShrinksMax = 8;

    /// <summary>The most failures that are listed beside the one that is shrunk.</summary>
    private const int ListedMax = 24;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-types-");
    private readonly ulong _seed = Property.Seed();
    private readonly Dictionary<string, int> _counts = [with(StringComparer.Ordinal)];
    private int _batch;

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Counts how often something has happened, for the test's output.</summary>
    public void Count(string what, int count = 1) => _counts[what] = CountOf(what) + count;

    public int CountOf(string what) => _counts.GetValueOrDefault(what);

    public Build Compile(IEnumerable<TypeSpec> types, bool isRemedied = true) =>
        Compile(types.Select(static one => new SourceWriter(one).Write()), isRemedied);

    public Build Compile(IEnumerable<string> sources, bool isRemedied = true) =>
        Build.Compile(sources, _folder, isDebug: (_seed + (ulong)_batch) % 2 == 0, isRemedied);

    /// <summary>Draws from a generator. The same key gives the same value.</summary>
    public T Draw<T>(Gen<T> values, int key) => values.Sample(1, new Rnd(_seed + (ulong)key), 40)[0];

    /// <summary>Two values of each type for each entrance. One number is even and one is odd, because many members depend on that.</summary>
    public Passage[] PassagesOf(IEnumerable<TypeSpec> types) =>
        [
            .. from type in types
            from parity in new[] { 0, 1 }
            let drawn = Draw(ArbMap.Default.GeneratorFor<(int Number, NonNull<string> Text)>(), (2 * _batch) + parity + type.Members[0].Id)
            from entrance in Enum.GetValues<Entrance>()
            select new Passage(type.Case, (2 * Math.Abs(drawn.Number)) + 2 + parity, drawn.Text.Get, entrance),
        ];

    /// <param name="types">The number of types.</param>
    /// <param name="findFailures">Returns the cases that fail, with the reasons.</param>
    public void Check(int types, Func<TypeSpec[], IEnumerable<(string Case, string Problem)>> findFailures)
    {
        types = Environment.GetEnvironmentVariable("WW_CASES") is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : types;
        foreach (var numbers in Enumerable.Range(10, types).Chunk(TypesPerBatch))
        {
            var batch = Array.ConvertAll(numbers, number => Draw(TypeSpec.Generate(100 * number), -number));
            var failures = Run(batch, findFailures);
            if (failures.Count > 0)
            {
                var (type, problem) = Shrink(failures[0], findFailures);
                var others = failures.Skip(1).Take(ListedMax).Select(static one => $"{one.Type}\n    {one.Problem}");
                Assert.Fail(
                    $"{failures.Count} of {batch.Length} types fail with WW_SEED={_seed}. The simplest:\n{problem}\n{new SourceWriter(type).Write()}\n{string.Join('\n', others)}"
                );
            }

            Count("types", batch.Length);
            _batch++;
        }

        TestContext.Current.TestOutputHelper?.WriteLine(string.Join(", ", _counts.Select(static one => $"{one.Key}: {one.Value}")));
    }

    private static List<(TypeSpec Type, string Problem)> Run(
        TypeSpec[] batch,
        Func<TypeSpec[], IEnumerable<(string Case, string Problem)>> findFailures
    ) =>
        [
            .. findFailures(batch)
                .DistinctBy(static one => one.Case)
                .Select(one => (batch.Single(type => type.Case == one.Case), one.Problem)),
        ];

    private static (TypeSpec Type, string Problem) Shrink(
        (TypeSpec Type, string Problem) failure,
        Func<TypeSpec[], IEnumerable<(string Case, string Problem)>> findFailures
    )
    {
        for (var i = 0; i < ShrinksMax; i++)
        {
            TypeSpec[] simpler = [.. failure.Type.Shrink().Select(static (type, place) => type with { Id = 9_000_000 + (100 * place) })];
            if (simpler.Length == 0 || Run(simpler, findFailures) is not [var first, ..])
            {
                break;
            }

            failure = first;
        }

        return failure;
    }
}
