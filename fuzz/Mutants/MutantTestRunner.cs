using System.Globalization;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Runs the test that must find each planted bug, in a copy of the test's build output. The test must first pass with the same seed and
/// without the bug. A test is given by the full name of its method, which may end in a wildcard.
/// </summary>
internal static class MutantTestRunner
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    /// <summary>Plants each bug in turn, and returns the exit code.</summary>
    /// <exception cref="MutantException">The tests are not built, or fail without a bug.</exception>
    public static int Hunt((Mutant Bug, string Test)[] all, ulong seed)
    {
        // Fail at once, and not after minutes, if the source no longer contains a passage that a bug replaces.
        Array.ForEach(all, static one => one.Bug.Apply(Sources.Root()));
        var survivors = 0;
        foreach (var bugs in all.GroupBy(static one => one.Test, static one => one.Bug))
        {
            if (Run(bugs.First() with { After = bugs.First().Before }, bugs.Key, seed) is { } failure)
            {
                throw new MutantException($"{bugs.Key} fails without a planted bug: {failure}");
            }

            foreach (var bug in bugs)
            {
                var found = Run(bug, bugs.Key, seed);
                survivors += found is null ? 1 : 0;
                Console.WriteLine($"{bug.Name, -34} {found ?? "SURVIVED"}");
            }
        }

        return survivors == 0 ? 0 : 1;
    }

    /// <returns>The first line of the test's failure; null if it has passed.</returns>
    private static string? Run(Mutant bug, string test, ulong seed)
    {
        var project = test.Split('.')[1] + ".Tests";
        var built = Path.Combine(Sources.Root(), "tests", project, "bin", "Release", new DirectoryInfo(AppContext.BaseDirectory).Name);
        var files = Directory.Exists(built) ? Directory.GetFiles(built) : throw new MutantException($"build tests/{project} first");
        var copy = Directory.CreateTempSubdirectory("ww-mutant-").FullName;
        try
        {
            Array.ForEach(files, file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
            File.WriteAllBytes(Path.Combine(copy, $"Wetware.{bug.Project}.dll"), MutantCompiler.Compile(bug));
            var start = ChildProcess.Describe(
                "dotnet",
                [Path.Combine(copy, $"Wetware.{project}.dll"), "-noColor", "-method", test],
                Pipes.Output
            );
            start.Environment["WW_SEED"] = seed.ToString(CultureInfo.InvariantCulture);
            using var limit = new CancellationTokenSource(s_patience);
            var tests = ChildProcess.RunAsync(start, limit.Token).GetAwaiter().GetResult();
            var lines = tests.Output.Split('\n', StringSplitOptions.TrimEntries);
            var failure = lines.SkipWhile(static line => !line.EndsWith("[FAIL]", StringComparison.Ordinal)).ElementAtOrDefault(1);
            return tests.Code == 0 ? null : failure ?? throw new MutantException($"{bug.Name}: the test ended without a result");
        }
        finally
        {
            Directory.Delete(copy, recursive: true);
        }
    }
}
