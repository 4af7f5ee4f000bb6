using Wetware.Compiler;
using Wetware.Compiler.Request;

namespace Wetware.Generator.Tests;

/// <summary>Schemas that were written for Capnp.Net.Runtime.</summary>
public sealed class CapnpNetNamesTests : IDisposable
{
    // The declarations of that library's csharp.capnp, as far as the tests need them.
    private const string Annotations = """
        @0xeb0d831668c6edab;
        enum Visibility { public @0; internal @1; }
        annotation nullableEnable @0xeb0d831668c6eda1 (file) :Bool;
        annotation name @0xeb0d831668c6eda2 (*) :Text;
        annotation emitNullableDirective @0xeb0d831668c6eda3 (file) :Bool;
        annotation emitDomainClassesAndInterfaces @0xeb0d831668c6eda4 (file) :Bool;
        annotation typeVisibility @0xeb0d831668c6eda6 (file) :Visibility;
        """;

    private readonly SchemaFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("/csharp.capnp", "", true)]
    [InlineData("csharp.capnp", "True", true)]
    [InlineData("csharp.capnp", "", false)]
    public void AnnotationsApplyUnlessTheyWouldChangeReleasedNames(string import, string option, bool applies)
    {
        _folder.Write(Annotations, "csharp.capnp");
        var schema = $$"""
            using C = import "{{import}}";
            $C.nullableEnable(true); $C.emitNullableDirective(true); $C.emitDomainClassesAndInterfaces(false); $C.typeVisibility(internal);
            struct A $C.name("MyStruct") { a @0 :Text $C.name("MyField"); g :group $C.name("MyGroup") { b @1 :Bool; } }
            enum E { e @0 $C.name("MyValue"); }
            interface I { m @0 (p :Text $C.name("MyParameter")) $C.name("MyMethod"); }
            """;
        var item = Item(1, schema, option);
        var code = item.Generate([item], SchemaCompiler.ReadFile).File.Text;
        Assert.All(["internal enum", "MyStruct", "MyField", "MyGroup", "MyValue", "MyParameter", "MyMethod"], name =>
            Assert.Equal(applies, code.Contains(name, StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("true", "Acme.Geo_data")]
    [InlineData("false", "App")]
    public void AnImportHasTheNamespaceOfItsOwnItem(string option, string expected)
    {
        var imported = Item(1, Cxx("acme::geo_data") + "struct A {}", option);
        var own = Item(2, Cxx("b") + """struct A { a @0 :import "1.capnp".A; b @1 :import "/capnp/schema.capnp".Node; }""", "true");
        var (file, warnings) = own.Generate([own, imported], SchemaCompiler.ReadFile);
        Assert.Equal(["B.A"], file.Types);
        Assert.Contains($"global::{expected}.A.Reader", file.Text, StringComparison.Ordinal);
        Assert.Contains("global::Wetware.Capnp.Schema.Node.Reader", file.Text, StringComparison.Ordinal);
        Assert.Empty(warnings);
    }

    [Fact]
    public void AClashIsOneErrorThatNamesTheOption()
    {
        Assert.Equal(["One.A", "Two.A"], Generate("true"));
        Assert.Contains("CapnpNetNames=", Assert.Throws<RequestException>(() => Generate("")).Message, StringComparison.Ordinal);
        Assert.Contains("true or false", Assert.Throws<RequestException>(() => Generate("yes")).Message, StringComparison.Ordinal);

        string[] Generate(string option)
        {
            ProjectSchema[] items = [Item(1, Cxx("one") + "struct A {}", option), Item(2, Cxx("two") + "struct A {}", option)];
            var declared = new Dictionary<string, string>(StringComparer.Ordinal);
            return [.. items.SelectMany(item => item.Generate(items, SchemaCompiler.ReadFile, declared).File.Types)];
        }
    }

    private static string Cxx(string name) => $"$import \"/capnp/c++.capnp\".namespace(\"{name}\");";

    private ProjectSchema Item(uint number, string text, string option) =>
        new(_folder.Write($"@0x900000000000000{number};\n{text}", $"{number}.capnp"), "App", "public", []) { NetNames = option };
}
