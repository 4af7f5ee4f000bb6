using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Finds the native libraries and the translations of packages. The simulator's child process needs this, because its own folder has only
/// the managed assemblies.
/// </summary>
internal sealed class PackageAssets
{
    public PackageAssets()
    {
        AssemblyLoadContext.Default.ResolvingUnmanagedDll += (_, name) => LoadNative(name);
        AssemblyLoadContext.Default.Resolving += LoadTranslation;
    }

    /// <summary>The folders in which the parent process, which runs the test, would look for them.</summary>
    public string[] Folders { get; set; } = [];

    private nint LoadNative(string name) =>
        Find([$"{name}.so", $"lib{name}.so", name, $"lib{name}"]) is { } path ? NativeLibrary.Load(path) : 0;

    private Assembly? LoadTranslation(AssemblyLoadContext context, AssemblyName name) =>
        name.CultureName is { Length: > 0 } culture && Find([$"{culture}/{name.Name}.dll"]) is { } path
            ? context.LoadFromAssemblyPath(path)
            : null;

    private string? Find(string[] names) => Folders.SelectMany(_ => names, Path.Combine).FirstOrDefault(File.Exists);
}
