using Wetware.Compiler;

namespace Wetware.Generator;

/// <summary>
/// The build step. MSBuild lists the project's CapnpSchema items in a file, so no name of a schema passes through a shell.
/// </summary>
internal static class ProjectCommand
{
    /// <summary>
    /// Generates the code of the project's own items. Writes the paths of all files that were read to a file named like the list, with the
    /// suffix <c>.inputs</c>.
    /// </summary>
    public static void Run(string list)
    {
        var items = Array.ConvertAll(File.ReadAllLines(list), Parse);
        var inputs = new SortedSet<string>(StringComparer.Ordinal);
        var declared = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (folder, schema) in items.Where(item => item.Schema.IsOwn))
        {
            var (file, warnings) = schema.Generate(items.Select(item => item.Schema), Read, declared);
            warnings.ForEach(Console.Error.WriteLine);
            file.WriteTo(folder);
        }

        File.WriteAllLines(list + ".inputs", inputs.Where(File.Exists));

        byte[]? Read(string path)
        {
            inputs.Add(path);
            return SchemaCompiler.ReadFile(path);
        }
    }

    private static (string Folder, ProjectSchema Schema) Parse(string line)
    {
        if (line.Split('|', 5) is not [var folder, var name, var style, var imports, var path])
        {
            throw new UsageException($"'{line}' is not like OUTPUT|NAMESPACE|ACCESS[,CAPNP-NET-NAMES]|IMPORTS|SCHEMA");
        }

        var words = style.Split(',', 2);
        var folders = imports.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return (folder, new(path, name, words[0], folders) { NetNames = words.ElementAtOrDefault(1) ?? "" });
    }
}
