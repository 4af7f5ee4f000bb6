using Wetware.Capnp;
using Wetware.Capnp.Schema;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Request;

/// <summary>Encodes compiled schemas as the CodeGeneratorRequest that plugins read.</summary>
internal static class RequestWriter
{
    public static byte[] Write(SchemaRequest schema)
    {
        using var message = new MessageBuilder();
        var request = message.InitRoot<CodeGeneratorRequest.Builder>();

        // Report the version of the reference compiler (capnp) whose requests this writer reproduces.
        var version = request.InitCapnpVersion();
        (version.Major, version.Minor) = (1, 5);
        SchemaNode[] nodes = [.. schema.Nodes.Values];
        ListWriter.Always(nodes, request.InitNodes, NodeWriter.Write);
        ListWriter.Always(nodes, request.InitSourceInfo, WriteSource);
        ListWriter.Always(schema.Files, request.InitRequestedFiles, WriteFile);
        return message.ToArray();
    }

    private static void WriteSource(Node.SourceInfo.Builder target, SchemaNode node)
    {
        (target.Id, target.StartByte, target.EndByte) = (node.Id, (uint)node.Bytes.Start, (uint)node.Bytes.End);
        if (node.Doc is not null)
        {
            target.SetDocComment(node.Doc);
        }

        string?[] docs = [.. node.Fields.Select(f => f.Doc), .. node.Enumerants.Select(e => e.Doc), .. node.Methods.Select(m => m.Doc)];
        if (docs.Length > 0 || node.Kind is NodeKind.Enum or NodeKind.Interface)
        {
            var members = target.InitMembers(docs.Length);
            foreach (var (index, doc) in docs.Index().Where(doc => doc.Item is not null))
            {
                members[index].SetDocComment(doc);
            }
        }
    }

    private static void WriteFile(CodeGeneratorRequest.RequestedFile.Builder target, SchemaFile file)
    {
        target.Id = file.Id;
        target.SetFilename(file.Path);
        ListWriter.Always(file.Imports, target.InitImports, (to, import) =>
        {
            to.Id = import.Id;
            to.SetName(import.Name);
        });
        ListWriter.Always(file.Uses, target.InitFileSourceInfo().InitIdentifiers, (to, use) =>
            (to.StartByte, to.EndByte, to.TypeId) = ((uint)use.Start, (uint)use.End, use.Id)
        );
    }
}
