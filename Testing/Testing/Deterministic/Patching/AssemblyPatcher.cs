using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Core;
using Wetware.Linearizability.Weaving;
using ModuleDefinition = Mono.Cecil.ModuleDefinition;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>Writes patched copies of assemblies into a cache.</summary>
/// <param name="cache">Keeps the copies.</param>
/// <param name="hooks">All hooks.</param>
/// <param name="paths">The file of each assembly of this process, by name.</param>
internal sealed class AssemblyPatcher(FolderCache cache, Hook[] hooks, Dictionary<string, string> paths)
{
    private const string TargetsFile = "targets";

    /// <summary>The hook targets that were found in the assemblies patched so far.</summary>
    public HashSet<string> Found { get; } = [];

    /// <summary>Why a file of the application or of a package is patched; null if it is not.</summary>
    public static ModuleRole? RoleOf(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        if (!file.HasMetadata)
        {
            return null;
        }

        // An assembly is the user's own if its symbol file or its source files exist on this host. Only debug symbols name the source
        // files, so an assembly without symbols is a package, and need not be parsed.
        var hasSymbols =
            File.Exists(Path.ChangeExtension(path, ".pdb"))
            || file.ReadDebugDirectory().Any(static entry => entry.Type == DebugDirectoryEntryType.EmbeddedPortablePdb);
        using var module = hasSymbols ? Read(path, resolver: null) : null;
        return module is not null && WovenImage.IsBuiltHere(module, path) ? ModuleRole.Application
            : file.GetMetadataReader().GetTableRowCount(TableIndex.ImplMap) > 0 ? ModuleRole.Native
            : null;
    }

    /// <summary>Patches an assembly, unless the cache already has the result. Returns the path of the patched copy.</summary>
    public string Patch(string path, ModuleRole role)
    {
        using var resolver = new DefaultAssemblyResolver();
        foreach (var searched in paths.Values.Select(Path.GetDirectoryName).Distinct())
        {
            resolver.AddSearchDirectory(searched);
        }

        using var module = Read(path, resolver);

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

    private static ModuleDefinition Read(string path, IAssemblyResolver? resolver) =>
        ModuleDefinition.ReadModule(
            path,
            new()
            {
                AssemblyResolver = resolver,
                SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
                ThrowIfSymbolsAreNotMatching = false,
            }
        );

    private void Write(ModuleDefinition module, string folder, ModuleRole role)
    {
        // Marking the module as IL-only drops its precompiled (ReadyToRun) code, which would not call the hooks.
        module.Attributes = ModuleAttributes.ILOnly;
        module.Architecture = TargetArchitecture.I386;
        var patcher = new ModulePatcher(module, hooks);
        File.WriteAllLines(Path.Combine(folder, TargetsFile), patcher.Patch(isForeign: role != ModuleRole.Hooked));
        if (role == ModuleRole.Scenario)
        {
            patcher.WatchDiscardedTasks();
        }

        if (role is ModuleRole.Application or ModuleRole.Scenario)
        {
            patcher.WatchPollingLoops();
            patcher.WatchStaticConstructors();
        }

        module.Write(
            Path.Combine(folder, Path.GetFileName(module.FileName)),
            module.HasSymbols ? new() { SymbolWriterProvider = new PortablePdbWriterProvider() } : new()
        );
    }
}
