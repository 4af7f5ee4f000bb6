using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Microsoft's coverage collector adds a class to each assembly, whose static constructor opens a real file. Inside a run, that would be
/// reported as leaving the simulation, so this class runs those constructors before the first run.
/// </summary>
internal static class CoverageCounters
{
    /// <param name="folder">The folder with the assemblies of the application.</param>
    public static void Open(string folder)
    {
        foreach (var path in Directory.GetFiles(folder, "*.dll"))
        {
            foreach (var name in FindIn(path))
            {
                var type = Assembly.Load(AssemblyName.GetAssemblyName(path)).GetType(name, throwOnError: true)!;
                RuntimeHelpers.RunClassConstructor(type.TypeHandle);
            }
        }
    }

    private static List<string> FindIn(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        var metadata = file.HasMetadata ? file.GetMetadataReader() : null;
        return metadata is null
            ? []
            :
            [
                .. from type in metadata.TypeDefinitions.Select(metadata.GetTypeDefinition)
                where metadata.StringComparer.StartsWith(type.Name, "StaticManagedTracker")
                where !Path.GetFileName(path).StartsWith("Microsoft.CodeCoverage", StringComparison.Ordinal)
                select $"{metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}",
            ];
    }
}
