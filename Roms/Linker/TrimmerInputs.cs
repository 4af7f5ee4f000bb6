using System.Xml.Linq;
using Mono.Cecil;

namespace Wetware.Rom.Linker;

/// <summary>
/// Tells the trimmer what it may remove. A serializer finds members by reflection, and skips a missing setter without a word. So only .NET,
/// Wetware and its dependencies are trimmed, and each of their public types that remains keeps the members that hold its data.
/// </summary>
internal static class TrimmerInputs
{
    /// <summary>Writes the trimmer's arguments to <c>actions.txt</c>, and a descriptor of the members to <c>members.xml</c>.</summary>
    /// <param name="runtime">Has the assemblies of .NET.</param>
    /// <param name="assemblies">The paths of the program's own assembly, and of its libraries.</param>
    /// <param name="folder">The folder for the two files.</param>
    public static void Write(RuntimePack runtime, string[] assemblies, string folder)
    {
        var wetware = new Dictionary<string, ModuleDefinition>(StringComparer.Ordinal);
        AddWithDependencies("Wetware.Rom");
        List<ModuleDefinition> trimmed = [.. runtime.Assemblies, .. wetware.Values];
        File.WriteAllLines(Path.Combine(folder, "actions.txt"), trimmed.Select(static module => $"--action link {NameOf(module)}"));
        new XElement("linker", trimmed.Select(Describe)).Save(Path.Combine(folder, "members.xml"));
        foreach (var module in wetware.Values)
        {
            module.Dispose();
        }

        void AddWithDependencies(string name)
        {
            if (
                wetware.ContainsKey(name) || Array.Find(assemblies, path => Path.GetFileNameWithoutExtension(path) == name) is not { } found
            )
            {
                return;
            }

            wetware[name] = ModuleDefinition.ReadModule(found);
            foreach (var reference in wetware[name].AssemblyReferences)
            {
                AddWithDependencies(reference.Name);
            }
        }
    }

    private static string NameOf(ModuleDefinition module) => module.Assembly.Name.Name;

    private static XElement? Describe(ModuleDefinition module)
    {
        var types = module.GetTypes().Where(CanBeSerialized).Select(Describe).ToList();
        return types.Count == 0 ? null : new("assembly", new XAttribute("fullname", NameOf(module)), types);
    }

    private static bool CanBeSerialized(TypeDefinition type) =>
        (type.IsPublic || type.IsNestedPublic)
        && !type.IsEnum
        && !type.CustomAttributes.Any(static attribute => attribute.AttributeType.Name == "IsByRefLikeAttribute");

    /// <summary>Names the constructors, properties and fields that stay if their type does.</summary>
    private static XElement Describe(TypeDefinition type)
    {
        var methods = type
            .Properties.Select(static property => new[] { property.GetMethod, property.SetMethod }.OfType<MethodDefinition>().ToList())
            .Append([.. type.Methods.Where(static method => method.IsConstructor)])
            .Where(static group => group.Exists(static method => method is { IsPublic: true, IsStatic: false }))
            .SelectMany(static group => group.Where(static method => !method.IsStatic).Select(static method => method.Name))
            .Distinct(StringComparer.Ordinal);
        var hasFields = type.Fields.Any(static field => field is { IsPublic: true, IsStatic: false });
        return new(
            "type",
            new XAttribute("fullname", type.FullName),
            new XAttribute("required", "false"),
            new XAttribute("preserve", hasFields ? "fields" : "nothing"),
            methods.Select(static name => new XElement("method", new XAttribute("name", name)))
        );
    }
}
