using Wetware.Compiler;
using Wetware.Compiler.Request;

namespace Wetware.Generator.Tests;

public sealed class CompilerErrorTests
{
    private const string Squares = "struct S{1}(X) {{ using T = S{0}(S{0}(X).T).T; }}";

    // The sign ^ marks the position of the error.
    [Theory]
    [InlineData("struct A { a @0 :^String; }", "did you mean 'Text'?")]
    [InlineData("struct Point {} struct A { a @0 :^Piont; }", "did you mean 'Point'?")]
    [InlineData("struct A { a @0 :Text ^}", "expected ';'")]
    [InlineData("struct A { a ^:Text; }", "an ordinal")]
    [InlineData("struct A { a @^1 :Text; }", "@0 is missing")]
    [InlineData("enum A { a @0; b @^0; }", "already the ordinal of 'a'")]
    [InlineData("struct A {} enum ^A {}", "already defined on line 2")]
    [InlineData("struct A { ^a_b @0 :Text; }", "camelCase")]
    [InlineData("struct A { ^union { a @0 :Text; } }", "two members")]
    [InlineData("const a :UInt8 = ^256;", "from 0 to 255")]
    [InlineData("const ^a :Int8 = .b; const b :Int8 = .a;", "defined by itself")]
    [InlineData("using ^A = List(A);", "defined by itself")]
    [InlineData("const a :Text = \"ä\"; const b :Text = ^a;", "write '.a'")]
    [InlineData("using A = ^import \"/none.capnp\";", "-I")]
    [InlineData("struct A {} const a :A = ^embed \"test.capnp\";", "not a binary message")]
    [InlineData("struct A(T) { a @0 :A(^Int8); }", "type argument")]
    [InlineData("annotation a(field) :Void; $^a;", "do not include file")]
    [InlineData("^// comment", "start with #")]
    public void AnErrorHasAPositionAndAdvice(string schema, string advice)
    {
        var error = Assert.Single(Errors(schema.Replace("^", "", StringComparison.Ordinal)));
        Assert.Contains($"test.capnp(2,{schema.IndexOf('^', StringComparison.Ordinal) + 1}): error", error, StringComparison.Ordinal);
        Assert.Contains(advice, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("struct A { a @0 :X; b @1 :Y; } const c :Bool = 1;")]
    [InlineData("struct A { a; b @1; } struct {}")]
    public void IndependentErrorsAreReportedTogether(string schema) => Assert.Equal(3, Errors(schema).Length);

    [Theory]
    [InlineData("", "struct A {{", 10_000, "nesting")]
    [InlineData("const a :A = ", "[", 10_000, "nesting")]
    [InlineData("using A = B", ".C", 10_000, "nesting")]
    [InlineData("struct P(A, B) {} struct S0(X) { using T = P(X, X); }", Squares, 64, "parts")]
    [InlineData("struct P(A) {} struct S0(X) { using T = P(X); }", Squares, 64, "levels")]
    public void HugeSchemasAreRefused(string start, string part, int count, string limit) =>
        Assert.Contains(limit, Errors(Repeat(start, part, count))[0], StringComparison.Ordinal);

    [Theory]
    [InlineData("struct P(A, B) {} using T0 = Text; struct S { a @0 :T12; }", "using T{1} = P(T{0}, T{0});", 12)]
    [InlineData("interface P(A) {} using T0 = Text; struct S { a @0 :T60; }", "using T{1} = P(T{0});", 60)]
    [InlineData("struct P(A, B) {} interface I99(T) {}", "interface I{0}(T) extends(I{1}(P(T, T))) {{}}", 99)]
    [InlineData("interface I999 {}", "interface I{0} extends(I{1}) {{}}", 999)]
    [InlineData("interface I0 extends(I0) {}", "", 0)]
    [InlineData("interface I2 extends(I0) {}", "interface I{0} extends(I{1}) {{}}", 2)]
    public void OnlyTheGeneratorRefusesWhatCSharpCannotExpress(string start, string part, int count)
    {
        var request = SchemaFolder.Request(SchemaFolder.Id + Repeat(start, part, count));
        Assert.Contains(
            "for C#",
            Assert.Throws<RequestException>(() => CompiledSchema.Generate(request, "N")).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("const a :UInt64 = 18446744073709551617;", "(2,19): warning CAPNP0004: the integer does not fit")]
    [InlineData("struct S(T) { a @0 :T(Text); }", "(2,21): warning CAPNP0004: 'T' is a type parameter")]
    public void MistakesThatTheReferenceAcceptsAreWarnings(string schema, string warning)
    {
        using var folder = new SchemaFolder();
        var compiler = new SchemaCompiler([], []);
        compiler.Compile([folder.Write(SchemaFolder.Id + schema)]);
        Assert.Contains(warning, Assert.Single(compiler.Warnings).ToString(), StringComparison.Ordinal);
    }

    internal static string Repeat(string start, string part, int count) =>
        start + string.Concat(Enumerable.Range(0, count).Select(i => string.Format(part, i, i + 1)));

    private static string[] Errors(string schema) =>
        Assert.Throws<CompileException>(() => SchemaFolder.Request(SchemaFolder.Id + schema)).Message.Split('\n');
}
