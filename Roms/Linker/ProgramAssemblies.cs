using Mono.Cecil;

namespace Wetware.Rom.Linker;

/// <summary>The trimmed assemblies of a program, in which some calls of the base library are redirected to Wetware.Rom.</summary>
/// <param name="Program">The name of the assembly with the entry point.</param>
/// <param name="Files">The name and content of each assembly, in order.</param>
/// <param name="UsesSocket">Whether the program can ask for its session.</param>
internal sealed record ProgramAssemblies(string Program, List<(string Name, byte[] Bytes)> Files, bool UsesSocket)
{
    private const string Library = "Wetware.Rom.dll";

    public static ProgramAssemblies Read(string folder, string program, RuntimePack runtime)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(folder);
        var parameters = new ReaderParameters { AssemblyResolver = resolver, InMemory = true };
        using var library = ModuleDefinition.ReadModule(Path.Combine(folder, Library), parameters);
        var replacements = library.GetType("Wetware.Rom.Replacements");
        replacements.IsPublic = true;

        var files = new List<(string, byte[])> { (Library, Write(library)) };
        foreach (var path in Directory.GetFiles(folder, "*.dll").Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileName(path);
            if (runtime.HasAssembly(name))
            {
                files.Add((name, File.ReadAllBytes(path)));
            }
            else if (name != Library)
            {
                using var module = ModuleDefinition.ReadModule(path, parameters);
                files.Add((name, Redirect(module, replacements) ? Write(module) : File.ReadAllBytes(path)));
            }
        }

        return new(program, files, library.GetType("Wetware.Rom.Host.NodeSocket") is not null);
    }

    /// <returns>Whether the module has changed.</returns>
    private static bool Redirect(ModuleDefinition module, TypeDefinition replacements)
    {
        if (!module.GetMemberReferences().Any(IsReplaced))
        {
            return false;
        }

        var bodies = module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody).Select(method => method.Body);
        foreach (var instruction in bodies.SelectMany(body => body.Instructions))
        {
            if (instruction.Operand is MethodReference called && IsReplaced(called))
            {
                instruction.Operand = module.ImportReference(replacements.Methods.Single(method => Overload(method) == Overload(called)));
            }
        }

        return true;
    }

    private static bool IsReplaced(MemberReference member) =>
        (member.Name, member.DeclaringType.FullName) is ("OpenStandardInput", "System.Console") or ("Sleep", "System.Threading.Thread");

    private static string Overload(MethodReference method) =>
        $"{method.Name}({string.Join(',', method.Parameters.Select(parameter => parameter.ParameterType.FullName))})";

    private static byte[] Write(ModuleDefinition module)
    {
        using var bytes = new MemoryStream();
        module.Write(bytes);
        return bytes.ToArray();
    }
}
