using Wetware.Capnp;
using Wetware.Capnp.Schema;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Request;

/// <summary>Converts the message that <c>capnp</c> passes to its plugins to the generator's model.</summary>
internal static class RequestReader
{
    /// <summary>
    /// The limits for reading a request. Each nesting level of a type takes six nesting levels of the message, so the default limit is too
    /// low for some valid schemas.
    /// </summary>
    public static ReaderLimits Limits { get; } = ReaderLimits.Default with { NestingMax = 8 * CompilerLimits.NestingMax };

    /// <summary>Reads a request.</summary>
    /// <param name="framed">The message with its segment table.</param>
    /// <exception cref="RequestException">The bytes are not a valid request.</exception>
    public static SchemaRequest Read(ReadOnlyMemory<byte> framed)
    {
        try
        {
            using var message = new MessageReader(Limits);
            message.Open(framed);
            return Read(message.GetRoot<CodeGeneratorRequest.Reader>());
        }
        catch (DecodeException fault)
        {
            throw new RequestException($"the input does not contain a CodeGeneratorRequest within the limits: {fault.Message}");
        }
    }

    private static SchemaRequest Read(CodeGeneratorRequest.Reader request)
    {
        var nodes = new Dictionary<ulong, SchemaNode>();
        foreach (var node in request.Nodes)
        {
            nodes[node.Id] = NodeReader.Read(node);
        }

        foreach (var info in request.SourceInfo)
        {
            if (nodes.TryGetValue(info.Id, out var node))
            {
                ReadDocs(node, info);
            }
        }

        return new SchemaRequest(nodes, NodeReader.Each(request.RequestedFiles, file => new SchemaFile(file.Id, file.Filename)));
    }

    /// <summary>
    /// Adds the schema's comments to a node and its members. <c>info</c> lists the members in the same order as the node.
    /// </summary>
    private static void ReadDocs(SchemaNode node, Node.SourceInfo.Reader info)
    {
        node.Doc = Doc(info.DocComment);
        var members = info.Members;
        for (var i = 0; i < members.Count; i++)
        {
            var doc = Doc(members[i].DocComment);
            if (i < node.Fields.Count)
            {
                node.Fields[i].Doc = doc;
            }
            else if (i < node.Enumerants.Count)
            {
                node.Enumerants[i].Doc = doc;
            }
            else if (i < node.Methods.Count)
            {
                node.Methods[i].Doc = doc;
            }
        }
    }

    private static string? Doc(Capnp.TextReader text) => text.IsEmpty ? null : text.ToString();
}
