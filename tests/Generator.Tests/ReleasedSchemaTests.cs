using Wetware.Compiler;
using Wetware.Compiler.Model;
using Wetware.Compiler.Tools;
using Wetware.Testing;

namespace Wetware.Generator.Tests;

/// <summary>The schemas stay compatible with those of every release: on the wire, on disk, and in the generated C#.</summary>
public sealed class ReleasedSchemaTests
{
    private static readonly string s_released = Path.Combine(Conformance.Root, "tests", "Released", "schemas");
    private static readonly string s_present = Path.Combine(Conformance.Root, "Node", "Protocol", "schemas");

    public static TheoryData<string> Releases() => [.. Directory.GetDirectories(s_released).Select(static path => Path.GetFileName(path))];

    [Theory]
    [MemberData(nameof(Releases))]
    public void NoReleasedSchemaIsBroken(string version)
    {
        using var released = new SchemaFolder();
        var folder = released.Root;
        CopySchemas(Version.Parse(version), folder);
        string[] files =
        [
            .. Directory.GetFiles(folder, "*.capnp", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(folder, path)),
        ];
        Assert.NotEmpty(files);
        var breaks = string.Join('\n', Breaks(Compile(folder), Compile(s_present)));
        Assert.True(breaks.Length == 0, $"These changes break release {version}:\n{breaks}");

        SchemaRequest Compile(string root) =>
            new SchemaCompiler([root], [root]).Compile([.. files.Select(file => Path.Combine(root, file))]);
    }

    [Theory]
    [InlineData("struct A { b @0 :Text; }", "struct A { b @0 :Text; c @1 :Text; } struct D {}", null)]
    [InlineData("struct A { b @0 :Text; }", "struct A {}", "A.b: was removed")]
    [InlineData("struct A { b @0 :Text; }", "struct A { b @0 :Int8; }", "A.b: its type changed")]
    [InlineData("struct A { b @0 :Text; }", "struct A { c @0 :Text; }", "test.capnp:A.b: the name is gone")]
    [InlineData("struct A @0x9000000000000002 {}", "struct B @0x9000000000000002 {}", "test.capnp:A: the name is gone")]
    [InlineData("enum A { b @0; }", "enum A { c @0; }", "test.capnp:A.b: the name is gone")]
    [InlineData("interface A { b @0 (); }", "interface A { c @0 (); }", "test.capnp:A.b")]
    [InlineData("interface A { b @0 (c :Text); }", "interface A { b @0 (d :Text); }", "test.capnp:A.b$Params.c: the name is gone")]
    [InlineData("const a :Int8 = 1;", "", "test.capnp:a: the name is gone")]
    public void ABreakIsFound(string released, string present, string? first)
    {
        using var folder = new SchemaFolder();
        var breaks = Breaks(folder.Compile(SchemaFolder.Id + released), folder.Compile(SchemaFolder.Id + present));
        Assert.StartsWith(first ?? "none", breaks.FirstOrDefault("none"), StringComparison.Ordinal);
    }

    /// <summary>The folder of a release has only the schemas that it has changed, so this lays it over those of earlier releases.</summary>
    private static void CopySchemas(Version release, string target)
    {
        var versions = Directory.GetDirectories(s_released).Select(static path => Version.Parse(Path.GetFileName(path)));
        foreach (var folder in versions.Where(one => one <= release).Order().Select(static one => Path.Combine(s_released, one.ToString())))
        {
            foreach (var file in Directory.GetFiles(folder, "*.capnp", SearchOption.AllDirectories))
            {
                var copy = Path.Combine(target, Path.GetRelativePath(folder, file));
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.Copy(file, copy, overwrite: true);
            }
        }
    }

    /// <summary><c>ww capnp diff</c> allows a new name, because the encoding has none. Programs that use the generated C# do not.</summary>
    private static IEnumerable<string> Breaks(SchemaRequest released, SchemaRequest present) =>
        new SchemaDiff(released, present)
            .Compare()
            .Concat(Names(released).Except(Names(present), StringComparer.Ordinal).Select(static name => $"{name}: the name is gone"));

    private static IEnumerable<string> Names(SchemaRequest schemas) =>
        from node in schemas.Nodes.Values
        let members = node
            .Fields.Select(static field => field.Name)
            .Concat(node.Enumerants.Select(static enumerant => enumerant.Name))
            .Concat(node.Methods.Select(static method => method.Name))
        from name in members.Select(member => $"{node.DisplayName}.{member}").Prepend(node.DisplayName)
        select name;
}
