using System.Security.Cryptography;
using System.Text;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Capnp.Schema;
using Wetware.Capnp.Text;
using Wetware.Compiler;
using Wetware.Compiler.Request;
using Wetware.Compiler.Syntax;
using Wetware.Compiler.Tools;
using Wetware.Testing;

namespace Wetware.Generator.Tests;

/// <summary>The compiler writes the requests of the C++ compiler, and refuses the same schemas.</summary>
public sealed class CompilerOracleTests
{
    private static readonly string Schemas = Path.Combine(Conformance.Root, "Protocol/schemas");
    private static readonly string Language = Path.Combine(Conformance.Root, "tests", "Generator.Tests", "Schemas", "language.capnp");
    private static readonly LoadedSchema Meta = new(new SchemaCompiler([], []).Compile(["/capnp/schema.capnp"]));

    private static int Cases => int.TryParse(Environment.GetEnvironmentVariable("WW_CASES"), out var cases) ? cases : 100;

    // This test runs without the C++ compiler. Change the hash only if RealSchemasGiveTheSameRequest passes.
    [Fact]
    public void TheCornersOfTheLanguageGiveTheKnownRequest()
    {
        var parts = Parts(Ours(Language, [Path.GetDirectoryName(Language)!], out _)!);
        Assert.Equal(
            "6EABD42EE36A72E9",
            Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(parts.Select(part => part.Hex)))))[..16]
        );
    }

    // WW_CAPNP_SCHEMAS adds the import folders of other projects, separated as in PATH.
    [Fact]
    [Long]
    public void RealSchemasGiveTheSameRequest()
    {
        Capnp.RequireRelease();
        var foreign = (Environment.GetEnvironmentVariable("WW_CAPNP_SCHEMAS") ?? "").Split(
            Path.PathSeparator,
            StringSplitOptions.RemoveEmptyEntries
        );
        var files =
            from root in foreign.Append(Schemas).Append(Path.GetDirectoryName(Language))
            from path in Directory.EnumerateFiles(root, "*.capnp", SearchOption.AllDirectories)
            select (Root: root, Path: path);
        var accepted = 0;
        Assert.All(files, file =>
            accepted += Compare(
                file.Path,
                foreign.Contains(file.Root) ? [file.Root, .. foreign, Schemas] : [Conformance.Root, Schemas],
                file.Path
            )
                ? 1
                : 0
        );
        TestContext.Current.SendDiagnosticMessage($"{accepted} of {files.Count()} schemas are accepted by both compilers");
    }

    [Theory]
    [InlineData("interface A extends(A) {} interface B(T) extends(C) {} interface C extends(B(C)) {}")]
    [InlineData("const a :UInt64 = 18446744073709551617; const b :Float64 = 100000000000000000000000;")]
    [InlineData("struct S(T) { a @0 :T(Text); b @1 :T(Int8)(); }")]
    [InlineData("struct P(A, B) {} using T0 = Text; struct S { a @0 :T10; }", "using T{1} = P(T{0}, T{0});", 10)]
    public void OddSchemasGiveTheSameRequest(string start, string part = "", int count = 0)
    {
        Capnp.RequireRelease();
        using var folder = new SchemaFolder();
        Assert.True(Compare(folder.Write(SchemaFolder.Id + CompilerErrorTests.Repeat(start, part, count)), [folder.Root], start));
    }

    [Fact]
    [Long]
    public void RandomUnionsGetTheSameLayout()
    {
        Capnp.RequireRelease();
        using var folder = new SchemaFolder();
        var random = new Random((int)Capnp.Seed());
        string[] types = ["Void", "Bool", "Bool", "UInt8", "UInt8", "UInt16", "UInt32", "UInt64", "Text"];
        for (var i = 0; i < Cases; i++)
        {
            var parts = Block(random.Next(1, 4)).Split('?');
            var ordinals = Enumerable.Range(0, parts.Length - 1).ToArray();
            random.Shuffle(ordinals);
            var text = $"{SchemaFolder.Id}struct S {string.Concat(parts.Zip(ordinals, (part, n) => part + n))}{parts[^1]}";
            Compare(folder.Write(text), [folder.Root], text);
        }

        string Block(int depth) => $"{{ {string.Concat(Enumerable.Range(0, random.Next(2, 6)).Select(n => $"m{n} {Member(depth)} "))}}}";

        string Member(int depth) =>
            depth == 0 || random.Next(2) == 0
                ? $"@? :{types[random.Next(types.Length)]};"
                : (random.Next(2) == 0 ? ":union " : ":group ") + Block(depth - 1);
    }

    [Fact]
    public void DamagedSchemasAreCompiledOrRefusedWithAPosition()
    {
        using var folder = new SchemaFolder();
        foreach (var text in Mutants(Capnp.Seed()))
        {
            if (Ours(folder.Write(text), [folder.Root], out var error) is null)
            {
                Assert.Matches(@"\(\d+,\d+\): error ", error);
            }
        }
    }

    // The seed is fixed, because the compilers differ on some invalid schemas (docs/internals/rpc.md).
    [Fact]
    [Long]
    public void DamagedSchemasGetTheSameVerdict()
    {
        Capnp.RequireRelease();
        using var folder = new SchemaFolder();
        var original = File.ReadAllLines(Language);
        Assert.All(Mutants(1), text =>
            Compare(folder.Write(text), [folder.Root, Schemas], string.Join('\n', text.Split('\n').Except(original)))
        );
    }

    private static IEnumerable<string> Mutants(ulong seed)
    {
        var random = new Random((int)seed);
        var source = new SourceText("", "", File.ReadAllBytes(Language));
        var tokens = new Lexer(source).Tokens().ToArray();
        for (var i = 0; i < Cases; i++)
        {
            var place = tokens[random.Next(tokens.Length)];
            var other = random.GetItems(Array.FindAll(tokens, token => i % 4 == 0 || token.Kind == place.Kind), 1)[0];
            yield return SourceText.Decode(source.Text[..place.Start] + source.Text[other.Start..other.End] + source.Text[place.End..]);
        }
    }

    private static byte[]? Ours(string path, string[] folders, out string error)
    {
        error = "";
        try
        {
            return RequestWriter.Write(new SchemaCompiler(folders, folders[..1]).Compile([path]));
        }
        catch (CompileException fault)
        {
            error = fault.Message;
            return null;
        }
    }

    private static bool Compare(string path, string[] folders, string what)
    {
        var (code, theirs, complaint) = Capnp.Start(
            [],
            ["compile", "-o-", "--src-prefix=" + folders[0], .. folders.Select(f => "-I" + f), path]
        );
        var ours = Ours(path, folders, out var error);
        Assert.True(code == 0 == (ours is not null), $"{what}\nours: {error}\ntheirs: {complaint}");
        if (ours is null)
        {
            return false;
        }

        var (left, right) = (Parts(ours), Parts(theirs));
        Assert.True(
            left.SequenceEqual(right),
            $"{what}\nours: {left.Except(right).FirstOrDefault().Text}\ntheirs: {right.Except(left).FirstOrDefault().Text}"
        );
        return true;
    }

    // Release 1.5 omits the ranges of some nodes, and the source information of parameter lists.
    private static CodeGeneratorRequest.Reader WithoutRanges(CodeGeneratorRequest.Builder request)
    {
        for (var i = 0; i < request.Nodes.Count; i++)
        {
            var node = request.Nodes[i];
            node.StartByte = node.EndByte = 0;
        }

        for (var i = 0; i < request.SourceInfo.Count; i++)
        {
            var info = request.SourceInfo[i];
            info.StartByte = info.EndByte = 0;
        }

        return request.AsReader();
    }

    // The canonical form of each part. The C++ compiler lists them in the order of its hash tables.
    private static (string Hex, string Text)[] Parts(byte[] framed)
    {
        using var message = new MessageReader(RequestReader.Limits);
        message.Open(framed);
        using var copy = new MessageBuilder();
        copy.Root.Set(message.Root);
        var request = WithoutRanges(copy.GetRoot<CodeGeneratorRequest.Builder>());
        var file = request.RequestedFiles[0];
        HashSet<(string Hex, string Text)> parts = [($"{file.Id}", file.Filename)];
        var declared = new HashSet<ulong>();
        foreach (var node in request.Nodes)
        {
            declared.Add(node.ScopeId != 0 || node.Which == Node.Which.File ? node.Id : file.Id);
        }

        Add(request.Nodes.Raw, "Node");
        Add(request.SourceInfo.Raw, "Node.SourceInfo", part => declared.Contains(new Node.SourceInfo.Reader(part).Id));
        Add(file.Imports.Raw, "CodeGeneratorRequest.RequestedFile.Import");
        Add(file.FileSourceInfo.Identifiers.Raw, "CodeGeneratorRequest.RequestedFile.FileSourceInfo.Identifier");
        return [.. parts.OrderBy(part => part.Hex, StringComparer.Ordinal)];

        void Add(ListReader list, string type, Func<StructReader, bool>? wanted = null) =>
            parts.UnionWith(
                Enumerable
                    .Range(0, list.Count)
                    .Select(i => list.GetStruct(i))
                    .Where(wanted ?? (_ => true))
                    .Select(part =>
                        (Convert.ToHexString(Canonical.Encode(part)), TextCodec.Encode(new DynamicStructReader(Meta.Struct(type), part)))
                    )
            );
    }
}
