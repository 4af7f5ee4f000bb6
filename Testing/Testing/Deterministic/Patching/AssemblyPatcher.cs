using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Core;
using ModuleDefinition = Mono.Cecil.ModuleDefinition;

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

    /// <summary>Whether it is managed code that calls a native library.</summary>
    public static bool HasImports(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        return file.HasMetadata && file.GetMetadataReader().GetTableRowCount(TableIndex.ImplMap) > 0;
    }

    /// <summary>Returns the path of the copy.</summary>
    public string Patch(string path, ModuleRole role)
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

        // The key includes the file's length, because a coverage collector rewrites the file but keeps its MVID.
        var folder = cache.GetOrBuild(
            [
                $"{path} {module.Mvid} {new FileInfo(path).Length} {WetwareTelemetry.Version} {role}",
                .. hooks.Select(static hook => $"{hook.Target} {hook.Handler}"),
            ],
            draft => Write(module, draft, role)
        );
        Found.UnionWith(File.ReadLines(Path.Combine(folder, TargetsFile)));
        return Path.Combine(folder, Path.GetFileName(path));
    }

    private void Write(ModuleDefinition module, string folder, ModuleRole role)
    {
        // This drops code that was compiled ahead of time, which would not call the hooks.
        module.Attributes = ModuleAttributes.ILOnly;
        module.Architecture = TargetArchitecture.I386;
        var patcher = new ModulePatcher(module, hooks);
        File.WriteAllLines(Path.Combine(folder, TargetsFile), patcher.Patch(isForeign: role != ModuleRole.Hooked));
        if (role == ModuleRole.Scenario)
        {
            patcher.WatchDiscardedTasks();
        }

        module.Write(
            Path.Combine(folder, Path.GetFileName(module.FileName)),
            module.HasSymbols ? new() { SymbolWriterProvider = new PortablePdbWriterProvider() } : new()
        );
    }
}
