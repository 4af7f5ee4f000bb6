using Wetware.Compiler;
using Wetware.Compiler.Model;
using Wetware.Compiler.Request;

namespace Wetware.Generator.Tests;

/// <summary>A temporary folder in which schemas are compiled.</summary>
internal sealed class SchemaFolder : IDisposable
{
    public const string Id = "@0x9000000000000001;\n";

    public string Root { get; } = Directory.CreateTempSubdirectory().FullName;

    public static byte[] Request(string schema, string name = "test.capnp")
    {
        using var folder = new SchemaFolder();
        return RequestWriter.Write(folder.Compile(schema, name));
    }

    public string Write(string text, string name = "test.capnp")
    {
        File.WriteAllText(Path.Combine(Root, name), text);
        return Path.Combine(Root, name);
    }

    public SchemaRequest Compile(string text, string name = "test.capnp") => new SchemaCompiler([], [Root]).Compile([Write(text, name)]);

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
