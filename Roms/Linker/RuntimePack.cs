using Wetware.Wasm;
using Wetware.Wasm.Binary;

namespace Wetware.Rom.Linker;

/// <summary>The unpacked NuGet package of the Mono runtime for browsers.</summary>
internal sealed class RuntimePack
{
    /// <summary>The version against whose source the imports and exports were checked. Wetware.Rom.targets names it too.</summary>
    public const string Version = "11.0.1";

    private static readonly string[] s_assemblyFolders = ["runtimes/browser-wasm/native", "runtimes/browser-wasm/lib/net11.0"];

    private readonly string _folder;

    /// <exception cref="LinkException">The folder has another version.</exception>
    public RuntimePack(string folder)
    {
        _folder = folder;

        // A commit, and a version.
        var version = File.ReadLines(Path.Combine(folder, "Microsoft.NETCore.App.versions.txt")).LastOrDefault();
        if (version != Version)
        {
            throw new LinkException(
                $"the WebAssembly runtime in {folder} has version {version}, and this linker works only with {Version}"
            );
        }

        Bytes = File.ReadAllBytes(Path.Combine(folder, "runtimes/browser-wasm/native/dotnet.native.wasm"));
        Module = ModuleDecoder.Decode(Bytes, ModuleLimits.Default);
    }

    public byte[] Bytes { get; }

    public ModuleDefinition Module { get; }

    /// <summary>The assemblies of .NET, before trimming.</summary>
    public List<Mono.Cecil.ModuleDefinition> Assemblies =>
        field ??= [
            .. s_assemblyFolders
                .SelectMany(folder => Directory.GetFiles(Path.Combine(_folder, folder), "*.dll").Order(StringComparer.Ordinal))
                .Select(static path => Mono.Cecil.ModuleDefinition.ReadModule(path, new() { InMemory = true })),
        ];

    /// <summary>The runtime's licence, and those of the code that it contains.</summary>
    public byte[] ReadNotices() =>
        [
            .. File.ReadAllBytes(Path.Combine(_folder, "LICENSE.TXT")),
            .. "\n\n"u8,
            .. File.ReadAllBytes(Path.Combine(_folder, "THIRD-PARTY-NOTICES.TXT")),
        ];

    public bool HasAssembly(string file) => Assemblies.Exists(assembly => assembly.Name == file);
}
