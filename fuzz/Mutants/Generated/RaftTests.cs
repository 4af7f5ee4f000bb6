namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>A copy of the built tests of Raft, with the <see cref="Schemata"/> in place of Raft. Only classes that reach a mutant run.</summary>
internal sealed class RaftTests
{
    private const string Program = "Wetware.Raft.Tests.dll";

    /// <summary>Processor time. All tests together take a part of it.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(45);

    private readonly string _folder;
    private readonly Lazy<(string Name, byte[] Reached)[]> _classes;

    /// <exception cref="MutantException">The tests are not built.</exception>
    public RaftTests(string folder, byte[] image)
    {
        var built = Path.Combine(Sources.Root(), "tests/Raft.Tests/bin/Release", new DirectoryInfo(AppContext.BaseDirectory).Name);
        if (!File.Exists(Path.Combine(built, Program)))
        {
            throw new MutantException("build tests/Raft.Tests first, or add --simulator-only");
        }

        foreach (var file in Directory.GetFiles(built, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(folder, Path.GetRelativePath(built, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }

        File.WriteAllBytes(Path.Combine(folder, Schemata.Assembly + ".dll"), image);
        (_folder, _classes) = (folder, new(() => [.. Run(["-list", "classes"]).Lines.Where(IsClass).Select(name => (name, Reach(name)))]));
    }

    /// <summary>Differs between builds of the tests.</summary>
    public string Build =>
        field ??= Convert.ToHexString(
            System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(Path.Combine(_folder, Program))),
            0,
            8
        );

    /// <summary>Returns the first test that fails with a mutant; null if all pass.</summary>
    /// <exception cref="MutantException">A test fails without a mutant.</exception>
    public string? Kill(int mutant)
    {
        string[] filters =
        [
            .. _classes
                .Value.Where(one => one.Reached is [_, ..] && one.Reached[mutant] != 0)
                .SelectMany(static one => new[] { "-class", one.Name }),
        ];
        return filters.Length == 0 ? null : Run(filters, (Schemata.ActiveVariable, $"{mutant}")).Failure;
    }

    private static bool IsClass(string line) =>
        line.StartsWith("Wetware.", StringComparison.Ordinal) && !line.Contains(' ', StringComparison.Ordinal);

    private byte[] Reach(string name)
    {
        var path = Path.Combine(_folder, "reached");
        File.WriteAllBytes(path, []);
        return Run(["-class", name], (Schemata.ReachedVariable, path)).Failure is { } failure
            ? throw new MutantException($"a test fails without a mutant: {failure}")
            : File.ReadAllBytes(path);
    }

    private (string[] Lines, string? Failure) Run(string[] arguments, params (string, string)[] variables)
    {
        using var child = new Child(
            [Path.Combine(_folder, Program), "-noColor", "-stopOnFail", "-parallel", "none", .. arguments],
            [
                ("WW_SEED", "1"),
                ("DOTNET_TieredPGO", "0"),
                (Tooling.ConformanceFolder.Variable, Tooling.ConformanceFolder.FullPath),
                .. variables,
            ]
        );
        var output = child.Output.ReadToEndAsync();
        if (!child.TryWait(output, s_limit))
        {
            return ([], "a test does not end");
        }

        var lines = output.Result.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var failed = Array.Find(lines, static line => line.EndsWith("[FAIL]", StringComparison.Ordinal));
        return (lines, child.ExitCode == 0 ? null : failed ?? "the process crashes");
    }
}
