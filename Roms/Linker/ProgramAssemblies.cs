using Mono.Cecil;
using Wetware.Wasm;

namespace Wetware.Rom.Linker;

/// <summary>The trimmed assemblies of a program, with the <see cref="Stubs"/> patched.</summary>
/// <param name="Program">The name of the assembly with the entry point.</param>
/// <param name="Files">The name and content of each assembly, in order.</param>
/// <param name="UsesSocket">Whether the program can ask for its session.</param>
internal sealed record ProgramAssemblies(string Program, List<(string Name, byte[] Bytes)> Files, bool UsesSocket)
{
    private const string Library = "Wetware.Rom.dll";
    private const MethodImplAttributes RuntimeAsync = (MethodImplAttributes)System.Reflection.MethodImplAttributes.Async;

    /// <exception cref="LinkException">The runtime cannot run one of the assemblies.</exception>
    public static ProgramAssemblies Read(string folder, string program, RuntimePack runtime)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(folder);
        var parameters = new ReaderParameters { AssemblyResolver = resolver, InMemory = true };
        var paths = Directory.GetFiles(folder, "*.dll").Order(StringComparer.Ordinal);
        var modules = paths.Select(path => ModuleDefinition.ReadModule(path, parameters)).ToList();
        var ofRuntime = modules.FindAll(module => runtime.HasAssembly(module.Name));
        foreach (var module in modules.Except(ofRuntime))
        {
            RefuseRuntimeAsync(module);
        }

        var patches = new BaseLibrary(runtime, ofRuntime);
        Stubs.Patch(patches);
        var library = modules.Single(static module => module.Name == Library);
        library.GetType("Wetware.Rom.Replacements").IsPublic = true;

        var files = new List<(string, byte[])>();
        foreach (var module in modules)
        {
            var isChanged = module == library || patches.Changed.Contains(module);
            files.Add((Path.GetFileName(module.FileName), isChanged ? Write(module) : File.ReadAllBytes(module.FileName)));
        }

        return new(program, files, library.GetType("Wetware.Rom.Host.NodeSocket") is not null);
    }

    private static byte[] Write(ModuleDefinition module)
    {
        using var bytes = new MemoryStream();
        module.Write(bytes);
        return bytes.ToArray();
    }

    private static void RefuseRuntimeAsync(ModuleDefinition module)
    {
        var methods = module.GetTypes().SelectMany(static type => type.Methods);
        if (methods.FirstOrDefault(static method => method.ImplAttributes.HasFlag(RuntimeAsync)) is { } found)
        {
            throw new LinkException(
                $"{module.Name} is compiled with runtime async, as in {found.DeclaringType.FullName}.{found.Name}, which the runtime of a "
                    + "ROM lacks; remove runtime-async=on from the property Features of its project, or use a build of it without that"
            );
        }
    }
}
