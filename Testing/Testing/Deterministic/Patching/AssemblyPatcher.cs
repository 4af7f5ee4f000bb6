using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Core;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>Writes patched copies of assemblies into a cache.</summary>
/// <param name="cache">Keeps the copies.</param>
/// <param name="hooks">All hooks.</param>
/// <param name="paths">The file of each assembly of this process, by name.</param>
internal sealed class AssemblyPatcher(FolderCache cache, Hook[] hooks, Dictionary<string, string> paths)
{
    private const string TargetsFile = "targets";

    /// <summary>The targets in all copies so far.</summary>
    public HashSet<string> Found { get; } = [];

    public static bool HasImports(string path)
    {
        using var module = ModuleDefinition.ReadModule(path);
        return module.HasModuleReferences;
    }

    /// <summary>Returns the path of the copy.</summary>
    public string Patch(string path, bool isScenario)
    {
        using var resolver = new DefaultAssemblyResolver();
        foreach (var searched in paths.Values.Select(Path.GetDirectoryName).Distinct())
        {
            resolver.AddSearchDirectory(searched);
        }

        using var module = ModuleDefinition.ReadModule(
            path,
            new()
            {
                AssemblyResolver = resolver,
                SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
                ThrowIfSymbolsAreNotMatching = false,
            }
        );

        // A coverage collector changes the file, and keeps its id.
        var folder = cache.GetOrBuild(
            [
                $"{path} {module.Mvid} {new FileInfo(path).Length} {WetwareTelemetry.Version}",
                .. hooks.Select(static hook => $"{hook.Target} {hook.Handler}"),
            ],
            draft => Write(module, draft, isScenario)
        );
        Found.UnionWith(File.ReadLines(Path.Combine(folder, TargetsFile)));
        return Path.Combine(folder, Path.GetFileName(path));
    }

    private void Write(ModuleDefinition module, string folder, bool isScenario)
    {
        // This drops code that was compiled ahead of time, which would not call the hooks.
        module.Attributes = ModuleAttributes.ILOnly;
        module.Architecture = TargetArchitecture.I386;
        File.WriteAllLines(Path.Combine(folder, TargetsFile), new ModulePatcher(module, hooks).Patch(isScenario));
        module.Write(
            Path.Combine(folder, Path.GetFileName(module.FileName)),
            module.HasSymbols ? new() { SymbolWriterProvider = new PortablePdbWriterProvider() } : new()
        );
    }
}
