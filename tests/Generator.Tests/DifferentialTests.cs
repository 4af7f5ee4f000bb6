using System.Text;
using System.Text.Json;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Capnp.Tests;
using Wetware.Compiler;
using Wetware.Compiler.Tools;
using Wetware.Fuzz.Capnp;
using Wetware.Testing;

namespace Wetware.Generator.Tests;

/// <summary>Gives the same input to our converter and to <c>capnp convert</c>. Both must refuse it, or write the same message.</summary>
public sealed class DifferentialTests
{
    private static readonly string[] Formats = ["binary", "packed", "flat", "flat-packed", "canonical", "text", "json"];
    private static readonly Root Everything = new("Capnp.Tests/everything.capnp", "Everything");

    // Pieces of the text notation and of JSON.
    private static readonly string[] Pieces =
    [
        .. "()[]{}\",:=\\x019e-+._ \n".Select(letter => $"{letter}"),
        "0x",
        "# ,]\n",
        "\" \"",
        "null",
        "inf",
        "e40",
        "\\u00e9",
        "\\ud800",
    ];

    private readonly List<string> _differences = [];

    private static int Cases => int.TryParse(Environment.GetEnvironmentVariable("WW_CASES"), out var cases) ? cases : 49;

    [Fact]
    public void AllFormsConvertToAllOthers() =>
        ForEachSeed(seed =>
        {
            var (from, to) = (Formats[seed % 7], Formats[seed / 7 % 7]);
            Assert.Null(Compare(Everything, from, to, Everything.Random(seed, from)).Refusal);
        });

    [Theory]
    [InlineData("Old", "New")]
    [InlineData("New", "Old")]
    [Long]
    public void OneVersionReadsWhatTheOtherToolWroteWithAnother(string written, string read)
    {
        const string schema = "Generator.Tests/Schemas/evolution.capnp";
        var (writer, reader) = (new Root(schema, written), new Root(schema, read));
        ForEachSeed(seed =>
        {
            var message =
                seed % 2 == 0 ? writer.Random(seed, "binary") : writer.Theirs("text", "binary", writer.Random(seed, "text")).Output;
            Assert.Null(Compare(reader, "binary", "text", message).Refusal);
        });
    }

    [Theory]
    [InlineData("binary", "canonical")]
    [InlineData("packed", "canonical")]
    [InlineData("binary", "text")]
    [InlineData("binary", "json")]
    [Long]
    public void DamagedMessagesAreReadOrRefusedAlike(string from, string to) =>
        ForEachSeed(seed => Compare(Everything, from, to, new Mutator(seed).Mutate(Everything.Random(seed, from))));

    [Theory]
    [InlineData("text")]
    [InlineData("json")]
    [Long]
    public void DamagedTextIsReadOrRefusedAlike(string from) =>
        ForEachSeed(seed =>
        {
            var (text, random) = (Encoding.UTF8.GetString(Everything.Random(seed, from)), new Random((int)seed));
            // Prefer a position that is not a letter. Names make up most of the text, and damaging any of them has the same effect.
            var at = Enumerable.Range(0, 4).Select(_ => random.Next(text.Length)).OrderBy(index => char.IsLetter(text[index])).First();
            text = text.Remove(at, random.Next(2)).Insert(at, Pieces[random.Next(Pieces.Length)]);
            Compare(Everything, from, "canonical", Encoding.UTF8.GetBytes(text), Around(text, at));
        });

    [Theory]
    [InlineData("""{"id":7,"params":{"a":[1.5,null,true,"x",[],{}],"":false,"a":{"null":1}}}""")]
    [InlineData("""{"id":null,"result":null}""")]
    [InlineData("""{"id":"x","error":{"code":1,"data":[[2]]}}""")]
    public void AJsonValueIsAnyJson(string json) =>
        ReadAndWriteAlike(new("../Protocol/schemas/capnp/compat/json-rpc.capnp", "RpcMessage"), json);

    [Theory]
    [InlineData("""{"nested":{"b":null},"flat":"d"}""")]
    [InlineData("""{"nested":{"a":1},"e":5}""")]
    public void UnionsHaveTheSameTagsAndAreReadWithoutThem(string json) =>
        ReadAndWriteAlike(new("Generator.Tests/Schemas/tags.capnp", "Tags"), json);

    private static string Around(string text, int at) => text[Math.Max(0, at - 25)..Math.Min(text.Length, at + 25)];

    private void ReadAndWriteAlike(Root root, string json)
    {
        Capnp.RequireRelease();
        var read = Compare(root, "json", "binary", Encoding.UTF8.GetBytes(json));
        Assert.Null(read.Refusal);
        Assert.Empty(_differences);
        Assert.Equal(root.Theirs("binary", "json", read.Output).Output, root.Ours("binary", "json", read.Output).Output);
    }

    private void ForEachSeed(Action<ulong> check)
    {
        Capnp.RequireRelease();
        var (first, failures) = (Capnp.Seed(), new List<string>());
        for (var seed = first; seed - first < (ulong)Cases; seed++)
        {
            check(seed);
            failures.AddRange(_differences.Select(difference => $"WW_SEED={seed} WW_CASES=1: {difference}"));
            _differences.Clear();
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private Outcome Compare(Root root, string from, string to, byte[] input, string damage = "")
    {
        var ours = root.Ours(from, to, input);
        if (ours.Output.Length > 1 << 20 || ours.Refusal?.Contains("traversal limit", StringComparison.Ordinal) == true)
        {
            // The tool has no limit, and would take minutes for a list of a billion voids.
            return ours;
        }

        var theirs = root.Theirs(from, to, input);
        var difference = (ours.Refusal, theirs.Refusal) switch
        {
            (null, null) => ours.Output.SequenceEqual(theirs.Output)
                ? null
                : Difference(root.Spell(to, ours.Output), root.Spell(to, theirs.Output)),
            (null, var refusal) => $"only C++ refuses: {refusal}",
            (var refusal, null) => $"only we refuse: {refusal}",
            _ => null,
        };
        if (difference is null && to == "canonical" && ours.Refusal is null && !ours.Output.SequenceEqual(theirs.Output))
        {
            difference = "other bytes";
        }

        var line = $"{from}:{to} {difference} near {damage}".ReplaceLineEndings(" ");
        if (difference is not null && !KnownDifferences.Explain(line))
        {
            _differences.Add(line);
        }

        return ours;
    }

    private static string? Difference(string ours, string theirs) =>
        ours != theirs && ours.AsSpan().CommonPrefixLength(theirs) is var at
            ? $"we read {Around(ours, at)} and C++ {Around(theirs, at)}"
            : null;

    private sealed record Outcome(byte[] Output, string? Refusal);

    /// <summary>The type of the messages, for both tools.</summary>
    private sealed class Root
    {
        private readonly string[] _arguments;
        private readonly StructSchema _type;

        public Root(string file, string name)
        {
            var path = Path.Combine(Conformance.Root, "tests", file);
            _type = new LoadedSchema(new SchemaCompiler([], []).Compile([path])).Struct(name);
            _arguments = ["--quiet", "--short", "-I" + Path.Combine(Conformance.Root, "Protocol/schemas"), path, name];
        }

        public byte[] Random(ulong seed, string format)
        {
            using var message = seed % 3 == 0 ? new MessageBuilder(16, 16) : new MessageBuilder();
            new RandomMessage(seed).Fill(DynamicStructBuilder.InitRoot(message, _type), (int)(seed % 5 / 3));
            return Ours("binary", format, message.ToArray()).Output;
        }

        /// <summary>Removes the differences of layout, and of the spelling of numbers and escapes.</summary>
        public string Spell(string format, byte[] output)
        {
            var again = Ours(format, "text", format == "json" ? Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(output)) : output);
            return again.Refusal is null ? Encoding.UTF8.GetString(again.Output) : $"{again.Refusal} {Convert.ToHexString(output)}";
        }

        public Outcome Ours(string from, string to, byte[] input)
        {
            try
            {
                using var output = new MemoryStream();
                new MessageConverter(_type, to, oneLine: true, output).Convert(from, input);
                return new(output.ToArray(), null);
            }
            catch (Exception refusal) when (refusal is DecodeException or SchemaException or CompileException or JsonException)
            {
                return new([], refusal.Message);
            }
        }

        public Outcome Theirs(string from, string to, byte[] input)
        {
            var (code, output, error) = Capnp.Start(input, ["convert", $"{from}:{to}", .. _arguments]);
            return new(output, code == 0 ? null : error.Split("description:")[^1].Split("stack:")[0]);
        }
    }
}
