using System.Diagnostics.CodeAnalysis;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using Wetware.Compiler;
using Wetware.SourceGenerator;

namespace Wetware.Generator.Tests;

/// <summary>The source generator as an editor drives it. For a real build, see <see cref="MSBuildTests"/>.</summary>
public sealed class SourceGeneratorTests : IDisposable
{
    private static readonly CSharpCompilation Empty = CSharpCompilation.Create("empty");
    private readonly SchemaFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ItFollowsUnsavedSchemasAndIgnoresChangesOfCSharp()
    {
        var schema = new Unsaved(_folder.Write("older"), SchemaFolder.Id + "struct A { a @0 :Text; }");
        var driver = Run(schema);
        Assert.Equal(
            CompiledSchema.Generate(SchemaFolder.Request(schema.Text), "N")[0].Text,
            driver.GetRunResult().GeneratedTrees.Single().ToString()
        );

        driver = driver.RunGenerators(Empty.AddSyntaxTrees(CSharpSyntaxTree.ParseText("class C;")));
        Assert.Equal(1, schema.Reads);

        driver = driver.ReplaceAdditionalText(schema, new Unsaved(schema.Path, SchemaFolder.Id + "using A = Txet;")).RunGenerators(Empty);
        Assert.Contains(
            "test.capnp(2,11): error CAPNP0003",
            driver.GetRunResult().Diagnostics.Single().ToString(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void AnEmbeddedFileMustBelongToTheProject()
    {
        var schema = new Unsaved(_folder.Write(""), SchemaFolder.Id + "const a :Text = embed \"a.txt\";");
        var embedded = new Unsaved(_folder.Write("hello", "a.txt"), "");
        Assert.Contains("<AdditionalFiles", Run(schema).GetRunResult().Diagnostics.Single().ToString(), StringComparison.Ordinal);
        Assert.Contains("hello", Run(schema, embedded).GetRunResult().GeneratedTrees.Single().ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void AnImportHasTheNamespaceOfItsProjectOrAWarning()
    {
        var own = new ProjectSchema(_folder.Write(SchemaFolder.Id + "struct A { b @0 :import \"b.capnp\".B; }"), "App", "public", []);
        var other = new ProjectSchema(_folder.Write("@0x9000000000000002; struct B {}", "b.capnp"), "Contracts", "", []);
        Assert.Contains("b.capnp", Assert.Single(own.Generate([own], SchemaCompiler.ReadFile).Warnings).Message, StringComparison.Ordinal);
        var (file, warnings) = own.Generate([own, other], SchemaCompiler.ReadFile);
        Assert.Contains("global::Contracts.B", file.Text, StringComparison.Ordinal);
        Assert.Empty(warnings);
    }

    private static GeneratorDriver Run(params AdditionalText[] files) =>
        CSharpGeneratorDriver
            .Create([new SchemaGenerator().AsSourceGenerator()], files, optionsProvider: new Project())
            .RunGenerators(Empty);

    private sealed class Unsaved(string path, string text) : AdditionalText
    {
        public override string Path => path;

        public string Text => text;

        public int Reads { get; private set; }

        public override SourceText GetText(CancellationToken cancellationToken = default)
        {
            Reads++;
            return SourceText.From(text);
        }
    }

    private sealed class Project : AnalyzerConfigOptionsProvider
    {
        public override AnalyzerConfigOptions GlobalOptions => new Item(isSchema: false);

        public override AnalyzerConfigOptions GetOptions(SyntaxTree tree) => GlobalOptions;

        public override AnalyzerConfigOptions GetOptions(AdditionalText textFile) => new Item(Path.GetExtension(textFile.Path) == ".capnp");
    }

    private sealed class Item(bool isSchema) : AnalyzerConfigOptions
    {
        public override bool TryGetValue(string key, [NotNullWhen(true)] out string? value)
        {
            value = key.Split('.')[^1] switch
            {
                "CapnpAccess" => "public",
                "CapnpNamespace" => "N",
                _ => "",
            };
            return isSchema;
        }
    }
}
