using Wetware.Compiler.Model;
using Wetware.Compiler.Request;

namespace Wetware.Compiler.Naming;

/// <summary>Determines the C# namespace of a schema file.</summary>
/// <param name="Requested">The namespace on the command line for the requested files; null if the files determine it.</param>
/// <param name="RequestedFiles">The ids of the files for which code is generated. <c>Requested</c> applies only to them.</param>
/// <param name="ByFile">The namespaces of single files, including imported ones, each keyed by a suffix of the file's path.</param>
internal sealed record NamespaceRule(string? Requested, IReadOnlySet<ulong> RequestedFiles, IReadOnlyDictionary<string, string> ByFile)
{
    /// <summary>
    /// In order of precedence: the file's annotation, the command line's option for this file, the option for all requested files (or the
    /// fixed namespace of an imported standard schema), the file's name.
    /// </summary>
    public string For(SchemaNode file)
    {
        foreach (var annotation in file.Annotations)
        {
            if (annotation.Id == WellKnownIds.CSharpNamespace && annotation.Value.Bytes is { } bytes)
            {
                var annotated = System.Text.Encoding.UTF8.GetString(bytes);
                return Identifiers.IsNamespace(annotated)
                    ? annotated
                    : throw new RequestException($"{file.DisplayName} is annotated with '{annotated}', which is not a C# namespace");
            }
        }

        foreach (var (path, name) in ByFile.OrderByDescending(entry => entry.Key.Length))
        {
            if (EndsWithPath(file.DisplayName, path))
            {
                return name;
            }
        }

        return (RequestedFiles.Contains(file.Id) ? Requested : Shipped(file.Id)) ?? Identifiers.NamespaceOf(file.DisplayName);
    }

    // The code of the standard schemas ships in this library's packages, so their namespaces are fixed.
    public static string? Shipped(ulong file) =>
        file switch
        {
            0xa93fc509624c72d9 => "Wetware.Capnp.Schema", // schema
            0x8ef99297a43a5e34 or 0xd04299800d6725ba => "Wetware.Capnp.Standard.Generated", // json, json-rpc
            0x86c366a91393f3f8 => "Wetware.Rpc", // stream
            0xb312981b2552a250 => "Wetware.Rpc.Vat.Generated", // rpc
            0xa184c7885cdaf2a1 => "Wetware.Rpc.Vat.Generated.TwoParty", // rpc-twoparty
            0xb8630836983feed7 => "Wetware.Rpc.Standard.Generated", // persistent
            0x8f5d14e1c273738d or 0xb665280aaff2e632 => "Wetware.Rpc.Standard.Generated", // byte-stream, http-over-capnp
            _ => null,
        };

    private static bool EndsWithPath(string path, string end) =>
        path.EndsWith(end, StringComparison.Ordinal) && (path.Length == end.Length || path[^(end.Length + 1)] == '/');
}
