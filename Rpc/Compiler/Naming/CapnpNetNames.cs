using System.Text;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Naming;

/// <summary>
/// Replaces the annotations that the generator of Capnp.Net.Runtime honours with those of the built-in csharp.capnp. It is optional,
/// because it renames the types of schemas that also compile without it.
/// </summary>
internal static class CapnpNetNames
{
    private const ulong CxxNamespace = 0xb9c6f99ebf805f2c;

    // The ids in that library's csharp.capnp. Its `namespace` has the same id as the built-in one.
    private const ulong Name = 0xeb0d831668c6eda2;
    private const ulong TypeVisibility = 0xeb0d831668c6eda6;

    /// <summary>Changes a file and its declarations in place.</summary>
    public static void Apply(SchemaRequest request, SchemaNode file)
    {
        file.Annotations = Translate(file.Annotations);
        var prefix = file.DisplayName + ":";
        foreach (var node in request.Nodes.Values.Where(node => node.DisplayName.StartsWith(prefix, StringComparison.Ordinal)))
        {
            node.Annotations = Translate(node.Annotations);
            foreach (var field in node.Fields)
            {
                field.Annotations = Translate(field.Annotations);
            }

            foreach (var method in node.Methods)
            {
                method.Annotations = Translate(method.Annotations);
            }

            foreach (var enumerant in node.Enumerants)
            {
                enumerant.Annotations = Translate(enumerant.Annotations);
            }
        }
    }

    // The order stays, because the first of several namespaces counts, there as here.
    private static SchemaAnnotation[] Translate(IReadOnlyList<SchemaAnnotation> annotations) => [.. annotations.Select(Translate)];

    private static SchemaAnnotation Translate(SchemaAnnotation annotation) =>
        annotation.Id switch
        {
            Name => annotation with { Id = WellKnownIds.CSharpName },
            TypeVisibility => annotation with { Id = WellKnownIds.CSharpVisibility },
            CxxNamespace or WellKnownIds.CSharpNamespace => new(
                WellKnownIds.CSharpNamespace,
                Namespace(annotation.Value),
                annotation.Brand
            ),
            _ => annotation,
        };

    // Only the first letter of each part changes: "acme::geo_data" becomes "Acme.Geo_data".
    private static SchemaValue Namespace(SchemaValue value)
    {
        var parts = Encoding.UTF8.GetString(value.Bytes ?? []).Split(["::", "."], StringSplitOptions.RemoveEmptyEntries);
        var name = string.Join('.', parts.Select(part => char.ToUpperInvariant(part[0]) + part[1..]));
        return value with { Bytes = parts.Length == 0 ? null : Encoding.UTF8.GetBytes(name) };
    }
}
