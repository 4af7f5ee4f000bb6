using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Wetware.Linearizability.Tests.Subjects;

/// <summary>Compiles subjects into a file, because the checker rewrites only files.</summary>
internal sealed class SubjectAssembly : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("subjects");
    private readonly AssemblyLoadContext _context = new("subjects", isCollectible: true);
    private readonly Assembly _assembly;

    public SubjectAssembly(IEnumerable<SubjectSource> sources, bool isRuntimeAsync)
    {
        var path = Path.Combine(_folder.FullName, "Subjects.dll");
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(static file =>
                Path.GetFileName(file).Split('.')
                    is ["System" or "netstandard" or "FSharp" or "FsCheck", ..]
                        or ["Wetware", "Linearizability", "dll"]
            )
            .Select(static file => MetadataReference.CreateFromFile(file));
        var tree = CSharpSyntaxTree.ParseText(
            SubjectSource.Prelude + string.Concat(sources.Select(static source => source.Write())),
            new CSharpParseOptions(LanguageVersion.Latest).WithFeatures([new("runtime-async", isRuntimeAsync ? "on" : "off")]),
            "Subjects.cs",
            System.Text.Encoding.UTF8
        );
        using (
            FileStream code = File.Create(path),
                symbols = File.Create(Path.ChangeExtension(path, ".pdb"))
        )
        {
            var result = CSharpCompilation
                .Create(
                    "Subjects",
                    [tree],
                    references,
                    new(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release)
                )
                .Emit(code, symbols, options: new(debugInformationFormat: Microsoft.CodeAnalysis.Emit.DebugInformationFormat.PortablePdb));
            Assert.Empty(
                result.Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error).Select(static one => one.ToString())
            );
        }

        _assembly = _context.LoadFromAssemblyPath(path);
    }

    /// <summary>Returns the summary of a test, or its property.</summary>
    public object Run(SubjectSource source, string witness, object options) =>
        _assembly.GetType(source.Name)!.GetMethod("Run")!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [witness, options], null)!;

    public void Dispose()
    {
        _context.Unload();

        // Windows keeps the file of a loaded assembly open.
        if (!OperatingSystem.IsWindows())
        {
            _folder.Delete(recursive: true);
        }
    }
}
