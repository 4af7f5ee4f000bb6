using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;
using Wetware.Compiler.Request;

namespace Wetware.Compiler.Emit;

/// <summary>
/// Generates C# files from a CodeGeneratorRequest, which is the schema compiler's output. The same request and options always produce the
/// same text.
/// </summary>
internal static class CodeGenerator
{
    /// <summary>Generates one C# file for each requested schema.</summary>
    /// <param name="request">The encoded CodeGeneratorRequest, with its segment table.</param>
    /// <param name="options">Namespaces and accessibility.</param>
    /// <exception cref="RequestException">The request is invalid. The message explains the error.</exception>
    public static IReadOnlyList<GeneratedFile> Generate(ReadOnlyMemory<byte> request, Options options)
    {
        var schema = RequestReader.Read(request);
        var requested = schema.Files.Select(f => f.Id).ToHashSet();
        foreach (var file in schema.Nodes.Values.Where(node => node.Kind == NodeKind.File))
        {
            // The standard schemas have C++ namespaces too, but their code ships under fixed names.
            var isShipped = !requested.Contains(file.Id) && NamespaceRule.Shipped(file.Id) is not null;
            if (options.CapnpNetNamesByFile.GetValueOrDefault(file.DisplayName, options.HasCapnpNetNames && !isShipped))
            {
                CapnpNetNames.Apply(schema, file);
            }
        }

        var symbols = new SymbolTable(schema, new NamespaceRule(options.Namespace, requested, options.NamespacesByFile));
        var files = new List<GeneratedFile>();
        foreach (var file in schema.Files)
        {
            var node = symbols.FindNode(file.Id) ?? throw new RequestException($"the request names {file.Path} but does not contain it");
            var isInternal = node.Annotations.Any(one => one is { Id: WellKnownIds.CSharpVisibility, Value.Bits: 1 });
            var text = new FileEmitter(symbols, node, isInternal ? "internal" : options.Access).Emit();
            var types =
                from nested in node.Nested
                let symbol = symbols[nested.Id]
                where symbol.Node.Kind is NodeKind.Struct or NodeKind.Enum or NodeKind.Interface
                select $"{symbol.Namespace}.{symbol.Name}";
            files.Add(new GeneratedFile(OutputPath(file.Path), text) { Types = [.. types] });
        }

        return files;
    }

    // Returns the path of the generated file. A schema path with ".." could leave the output folder, so only its file name is used.
    private static string OutputPath(string path)
    {
        var relative = path.TrimStart('/');
        if (relative.Split('/').Contains(".."))
        {
            relative = Path.GetFileName(relative);
        }

        return Path.ChangeExtension(relative, ".g.cs");
    }
}
