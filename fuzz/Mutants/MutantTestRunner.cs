using System.Diagnostics;
using System.Globalization;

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
            var start = new ProcessStartInfo("dotnet", [Path.Combine(copy, $"Wetware.{project}.dll"), "-noColor", "-method", test])
            {
                RedirectStandardOutput = true,
                UseShellExecute = false,
                Environment = { ["WW_SEED"] = seed.ToString(CultureInfo.InvariantCulture) },
            };
            using var tests = Process.Start(start)!;
            using var limit = new CancellationTokenSource(s_patience);
            using var end = limit.Token.Register(tests.Kill);
            var lines = tests.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
            tests.WaitForExit();
            var failure = lines.SkipWhile(static line => !line.EndsWith("[FAIL]", StringComparison.Ordinal)).ElementAtOrDefault(1);
            return tests.ExitCode == 0 ? null : failure ?? throw new MutantException($"{bug.Name}: the test ended without a result");
        }
        finally
        {
            Directory.Delete(copy, recursive: true);
        }
    }
}
