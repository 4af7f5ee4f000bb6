using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Weaving;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>
/// Finds the application's packages that have static fields, which the simulator does not reset. It reads their files, and does not ask
/// which are loaded: that depends on the earlier runs of a process, and a seed must give the same result after any of them.
/// </summary>
internal static class ApplicationPackages
{
    /// <summary>
    /// Returns the sorted names of the packages with static fields. Packages that only Wetware or the test tools use are left out.
    /// </summary>
    /// <param name="paths">The file of each assembly that is no part of the installed .NET, by name.</param>
    /// <param name="own">The user's own assemblies.</param>
    /// <param name="packages">The assemblies that belong neither to the user, nor to Wetware, nor to the test tools.</param>
    public static string[] WithStaticFields(Dictionary<string, string> paths, IEnumerable<string> own, HashSet<string> packages)
    {
        var files = paths.ToDictionary(static one => one.Key, static one => Read(one.Value));
        var referenced = files.Values.SelectMany(static one => one.References).ToHashSet();

        // Count an unreferenced package as a plugin, because it can be loaded by name, like a logging sink from the settings. Exclude
        // packages that reference a test tool: the test host is unreferenced too.
        var plugins = packages.Where(name => !referenced.Contains(name) && !Array.Exists(files[name].References, Sandbox.IsTestTool));
        var used = new SortedSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>(own.SelectMany(name => files[name].References).Concat(plugins));
        while (open.TryPop(out var name))
        {
            if (packages.Contains(name) && !ThreadSafety.IsBaseLibrary(name) && used.Add(name))
            {
                Array.ForEach(files[name].References, open.Push);
            }
        }

        return [.. used.Where(name => files[name].HasStaticFields)];
    }

    private static (string[] References, bool HasStaticFields) Read(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        if (!file.HasMetadata)
        {
            return ([], false);
        }

        var metadata = file.GetMetadataReader();
        var references = metadata.AssemblyReferences.Select(one => metadata.GetString(metadata.GetAssemblyReference(one).Name));

        // The compiler's own types only cache delegates and constants.
        var hasStaticFields = metadata
            .TypeDefinitions.Select(metadata.GetTypeDefinition)
            .Where(type => !metadata.StringComparer.StartsWith(type.Name, "<"))
            .SelectMany(static type => type.GetFields())
            .Select(field => metadata.GetFieldDefinition(field).Attributes)
            .Any(static kind => kind.HasFlag(FieldAttributes.Static) && !kind.HasFlag(FieldAttributes.Literal));
        return ([.. references], hasStaticFields);
    }
}
