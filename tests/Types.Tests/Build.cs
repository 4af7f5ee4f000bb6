using System.Text.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Wetware.Tooling.Processes;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>An assembly with cases, and a release of Wetware at a cluster level. Each sending and each receiving is a process of its own.</summary>
/// <param name="Cases">The path of the assembly.</param>
/// <param name="Release">The folder with the assemblies of Wetware.</param>
/// <param name="Level">The cluster level.</param>
internal sealed record Build(string Cases, string Release, int Level)
{
    private static readonly MetadataReference[] s_framework =
    [
        .. Directory
            .GetFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "System.*.dll")
            .Where(static file => !file.Contains("Native", StringComparison.Ordinal))
            .Select(static file => MetadataReference.CreateFromFile(file)),
    ];

    /// <summary>Whether the converters and subclasses of the cases are registered.</summary>
    public bool HasRemedies { get; init; }

    /// <summary>The folder <c>tests/Types</c>.</summary>
    public static string Folder => Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", "..", "Types"));

    public static Build Current(string cases) => new(cases, AppContext.BaseDirectory, Protocol.ClusterLevel.Max);

    /// <summary>Compiles some types. The IL of a debug build differs, and Wetware reads IL below cluster level 11, so the tests use both.</summary>
    public static Build Compile(IEnumerable<string> sources, DirectoryInfo folder, bool isDebug, bool isRemedied)
    {
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary,
            optimizationLevel: isDebug ? OptimizationLevel.Debug : OptimizationLevel.Release,
            nullableContextOptions: NullableContextOptions.Enable
        );
        var trees = sources
            .Append(SourceWriter.Prelude)
            .Select(source => CSharpSyntaxTree.ParseText(Resolve(source, isRemedied), new(LanguageVersion.Preview)));
        var path = Path.Combine(folder.CreateSubdirectory($"{Guid.NewGuid():N}").FullName, "cases.dll");
        var errors = CSharpCompilation
            .Create("cases", trees, s_framework, options)
            .Emit(path)
            .Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error);
        if (errors.FirstOrDefault() is { } error)
        {
            Assert.Fail($"{error}\n{error.Location.SourceTree}");
        }

        return Current(path);
    }

    public List<Passage> Send(IEnumerable<Passage> passages) => Run("send", passages);

    /// <summary>Returns each passage as the receiver has seen it. One that its sender has refused stays as it is.</summary>
    public List<Passage> Receive(List<Passage> sent)
    {
        var passed = sent.Where(static one => one.Refusal is null).Select(static one => one with { Warnings = [], Seen = [], Hashes = [] });
        var received = new Queue<Passage>(Run("receive", passed));
        return sent.ConvertAll(one => one.Refusal is null ? received.Dequeue() : one);
    }

    /// <summary>Keeps or removes the remedies of a <see cref="MemberForm"/>.</summary>
    private static string Resolve(string source, bool isRemedied)
    {
        var parts = source.Replace("[NoData]", "[NoData«, JsonIgnore»]", StringComparison.Ordinal).Split('«', '»');
        return string.Concat(parts.Where((_, place) => isRemedied || place % 2 == 0));
    }

    private List<Passage> Run(string role, IEnumerable<Passage> passages)
    {
        var folder = Directory.CreateTempSubdirectory("ww-types-");
        try
        {
            var (input, output) = (Path.Combine(folder.FullName, "input"), Path.Combine(folder.FullName, "output"));
            File.WriteAllBytes(input, JsonSerializer.SerializeToUtf8Bytes(passages));
            var own = new DirectoryInfo(AppContext.BaseDirectory);
            var driver = Path.Combine(Folder, "Driver", "bin", own.Parent!.Name, own.Name, "types-driver.dll");
            string[] arguments = [driver, role, Release, $"{Level}", Cases, input, output, .. HasRemedies ? new[] { "--remedies" } : []];
            var exit = ChildProcess.Run("dotnet", arguments);
            Assert.True(exit.Code == 0, exit.Error);
            return JsonSerializer.Deserialize<List<Passage>>(File.ReadAllBytes(output))!;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
