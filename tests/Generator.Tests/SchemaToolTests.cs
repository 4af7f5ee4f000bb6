using System.Text;
using Wetware.Capnp.Text;
using Wetware.Compiler.Syntax;
using Wetware.Compiler.Tools;
using Wetware.Testing;

namespace Wetware.Generator.Tests;

public sealed class SchemaToolTests : IDisposable
{
    private readonly SchemaFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("struct A { a @0 :Text; }", "struct A { c @1 :Bool; renamed @0 :Text; }", null)]
    [InlineData("struct A { a @0 :Int8; }", "struct A { u :union { a @0 :Int8; b @1 :Text; } }", null)]
    [InlineData("struct A { a @0 :List(Text); }", "struct A { a @0 :List(B); } struct B { t @0 :Text; }", null)]
    [InlineData("struct A { a @0 :Text; b @1 :A; }", "struct A(T) { a @0 :T; b @1 :A(Text); }", null)]
    [InlineData("interface A { m @0 (); }", "interface A { m @0 (a :Text) -> stream; n @1 (); }", null)]
    [InlineData("struct A { a @0 :Text; b @1 :A; }", "struct A(T) { a @0 :T; b @1 :A(Data); }", "A.b: its type changed")]
    [InlineData("struct A { a @0 :Int8; }", "struct A { a @0 :Int16; }", "A.a: its type changed from Int8 to Int16")]
    [InlineData("struct A { a @0 :Int8; }", "struct A { a @0 :Int8 = 1; }", "A.a: its default changed")]
    [InlineData("struct A { a @0 :Text; b @1 :Text; }", "struct A { union { a @0 :Text; b @1 :Text; } }", "A.b: moved")]
    [InlineData("struct A { a @0 :Text; b @1 :Text; }", "struct A { b @0 :Text; }", "A.a: was removed")]
    [InlineData("enum A { a @0; b @1; }", "enum A { a @1; b @0; }", "A.a: its ordinal changed")]
    [InlineData("interface A {}", "interface B {}", "A: was removed")]
    [InlineData("interface A { m @0 (a :Text); }", "interface A { m @0 (a :Data); }", "A.m$Params.a: its type")]
    [InlineData("interface B {} interface A extends(B) {}", "interface B {} interface A {}", "A: no longer extends B")]
    [InlineData("interface A extends(B) {} interface B {}", "interface A extends(A) {} interface B {}", "A: no longer extends B")]
    public void DiffNamesIncompatibleChanges(string older, string newer, string? first)
    {
        var changes = new SchemaDiff(_folder.Compile(SchemaFolder.Id + older), _folder.Compile(SchemaFolder.Id + newer)).Compare();
        Assert.StartsWith(first ?? "none", changes is [var change, ..] ? change : "none", StringComparison.Ordinal);
    }

    [Fact]
    public void FormatGivesTheUsualLayout() =>
        Assert.Equal(
            "struct A(T) {\n  a @0 :List(Int8) = [-1, .b] $c;  # d\n\n  struct B {}\n}\n",
            Format("struct  A (T){a@0: List( Int8 )=[ -1,.b ]$c;# d \n\n\nstruct B{ }}")
        );

    [Theory]
    [InlineData("tests/Generator.Tests/Schemas/language.capnp")]
    [InlineData("Protocol/schemas/rpc.capnp")]
    public void FormatKeepsMeaningAndCommentsAndIsStable(string path)
    {
        var text = File.ReadAllText(Path.Combine(Conformance.Root, path));
        Assert.Equal(Format(text), Format(Format(text)));
        Assert.Equal(
            CompiledSchema.Generate(SchemaFolder.Request(text), "N"),
            CompiledSchema.Generate(SchemaFolder.Request(Format(text)), "N")
        );
        Assert.Empty(new SchemaDiff(_folder.Compile(text), _folder.Compile(Format(text))).Compare());
    }

    [Theory]
    [InlineData("binary", 3)]
    [InlineData("packed", 3)]
    [InlineData("json", 3)]
    [InlineData("text", 3)]
    [InlineData("flat", 1)]
    [InlineData("flat-packed", 1)]
    [InlineData("canonical", 1)]
    public void MessagesSurviveEveryFormat(string format, int count)
    {
        var type = new LoadedSchema(_folder.Compile(SchemaFolder.Id + "struct A { t @0 :Text; n @1 :List(Int64); }")).Struct("A");
        var text = string.Concat(Enumerable.Repeat($"(t = \"ä), \\\"\", n = [{string.Join(", ", new int[9000])}])\n", count));
        using MemoryStream there = new(),
            back = new();
        new MessageConverter(type, format, oneLine: false, there).Convert("text", Encoding.UTF8.GetBytes(text));
        new MessageConverter(type, "text", oneLine: true, back).Convert(format, there.ToArray());
        Assert.Equal(text, Encoding.UTF8.GetString(back.ToArray()));
    }

    [Theory]
    [InlineData("(t = \"a\" \"b\" `c,]\n)", "(t = \"abc,]\\n\")")]
    [InlineData("(n = [0x10, 010, # one, two]\n - 1,])", "(n = [16, 8, -1])")]
    [InlineData("(a = \"\u00fd\")", "(a = (t = \"\\xfd\"))")]
    public void TextHasTheLiteralsOfTheSchemaLanguage(string bytes, string expected)
    {
        var schema = new LoadedSchema(_folder.Compile(SchemaFolder.Id + "struct A { t @0 :Text; n @1 :List(Int64); a @2 :A; }"));
        using var output = new MemoryStream();
        new MessageConverter(schema.Struct("A"), "text", oneLine: true, output).Convert("text", Encoding.Latin1.GetBytes(bytes));
        Assert.Equal(expected + "\n", Encoding.UTF8.GetString(output.ToArray()));
    }

    [Fact]
    public void EvalFindsAPartOfAConstant()
    {
        _folder.Write("hello", "a.txt");
        var schema = _folder.Compile(SchemaFolder.Id + "struct A { t @0 :Text; const all :List(A) = [(), (t = embed \"a.txt\")]; }");
        Assert.Equal("\"hello\"", TextCodec.Encode(new LoadedSchema(schema).Value("A.all[1].t")));
    }

    [Theory]
    [InlineData("binary", "packed", "packed")]
    [InlineData("binary", "flat-packed", "packedflat")]
    [InlineData("segmented", "packed", "segmented-packed")]
    public void BinaryFormatsKeepTheLayout(string input, string format, string expected)
    {
        using var output = new MemoryStream();
        new MessageConverter(null, format, oneLine: false, output).Convert("binary", Golden(input));
        Assert.Equal(Golden(expected), output.ToArray());

        static byte[] Golden(string name) => File.ReadAllBytes(Conformance.Require("capnp/" + name));
    }

    [Fact]
    public void AProjectCanHaveItsOwnCopyOfAStandardSchema()
    {
        _folder.Write("@0xbdf87d7bb8304e81; annotation namespace(file) :Text;", "c++.capnp");
        Assert.Single(
            _folder.Compile(SchemaFolder.Id + "$import \"c++.capnp\".namespace(\"a\"); interface A { a @0 () -> stream; }").Files
        );
    }

    private static string Format(string text) => Encoding.UTF8.GetString(Formatter.Format(new("", "", Encoding.UTF8.GetBytes(text))));
}
