using System.Text;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Capnp.Json;
using Wetware.Capnp.Text;
using Wetware.Compiler.Tools;

namespace Wetware.Generator.Tests;

/// <summary>Small input that stands for large output is refused, before it takes much memory.</summary>
public sealed class CodecLimitTests
{
    private const int Limit = 64 << 10;
    private const string TooLong = "longer than 65536 bytes";

    private static readonly StructSchema Type = SchemaRegistry
        .Load(
            SchemaFolder.Request(
                $$"""
                {{SchemaFolder.Id}}
                using Json = import "/capnp/compat/json.capnp";
                struct Big { {{Fields("UInt64")}} }
                struct Wide { {{Fields("Void")}} }
                struct Preset { union { none @0 :Void; text @1 :Text = "{{new string('x', 20_000)}}"; } }
                struct A {
                  big @0 :List(Big); one @1 :Big; t @2 :Text; d @3 :Data; v @4 :List(Void); a @5 :A; wide @6 :List(Wide);
                  hex @7 :Data $Json.hex; base64 @8 :Data $Json.base64; any @9 :Json.Value; presets @10 :List(Preset); n @11 :List(UInt64);
                }
                """
            )
        )
        .GetStruct("A");

    [Theory]
    [InlineData("text", "(big = [", "(),", "])", TooLong)]
    [InlineData("text", "(", "one = (),", ")", TooLong)]
    [InlineData("text", "(", "big=[()],", ")", TooLong)]
    [InlineData("json", "{\"n\":[", "0,0,", "0]}", TooLong)]
    [InlineData("json", "{\"big\":[", "{},", "{}]}", TooLong)]
    [InlineData("json", "{\"any\":[", "0,", "0]}", TooLong)]
    [InlineData("json", "{\"wide\":[", "{},", "{}]}", "too many parts")]
    public void ShortTextDoesNotBecomeALargeMessage(string from, string start, string part, string end, string reason) =>
        Refuses(from, "binary", Encoding.UTF8.GetBytes(start + Repeat(part, 5000) + end), reason, inputTimes: 100);

    [Theory]
    [InlineData("text", "(t = \"", "\\x01", "\")")]
    [InlineData("json", "(t = \"", "\\x01", "\")")]
    [InlineData("json", "(t = \"", "\\xff", "\")")]
    [InlineData("text", "(d = \"", "\\x01", "\")")]
    [InlineData("json", "(d = \"", "a", "\")")]
    [InlineData("json", "(hex = \"", "a", "\")")]
    [InlineData("json", "(base64 = \"", "a", "\")")]
    [InlineData("json", "(any = (object = [(name = \"", "\\x01", "\")]))")]
    [InlineData("json", "(any = (raw = \"", "1", "\"))")]
    [InlineData("binary", "(d = \"", "a", "\")")]
    [InlineData("packed", "(d = \"", "a", "\")")]
    [InlineData("canonical", "(d = \"", "a", "\")")]
    public void OneLargeValueIsRefused(string to, string start, string part, string end) =>
        Refuses("binary", to, Encode("binary", start + Repeat(part, 2 * Limit) + end), TooLong, inputTimes: 0);

    [Theory]
    [InlineData("text")]
    [InlineData("json")]
    public void IndentationCounts(string to)
    {
        var input = Encode("binary", $"{Repeat("(a = ", 50)}(v = [{Repeat("void,", 5000)}]){Repeat(")", 50)}");
        Assert.NotEmpty(Convert("binary", to, input, Limit));
        Refuses("binary", to, input, TooLong);
    }

    [Theory]
    [InlineData("text")]
    [InlineData("json")]
    public void DefaultsCount(string to) =>
        Refuses(
            "binary",
            to,
            Convert("json", "binary", Encoding.UTF8.GetBytes($"{{\"presets\":[{Repeat("{\"text\":null},", 99)}{{}}]}}")),
            TooLong
        );

    [Theory]
    [InlineData("packed")]
    [InlineData("flat-packed")]
    public void PackedZerosAreRefusedBeforeAllAreUnpacked(string from) =>
        Refuses(from, "canonical", Encode(from, $"(big = [{Repeat("(),", 1000)}])"), TooLong);

    [Fact]
    public void ObjectsThatPointersShareCountEachTime()
    {
        // The root has 500 pointers to the same 4000 bytes.
        long[] words =
        [
            500L << 48,
            .. Enumerable.Range(0, 500).Select(i => (((4000L << 3) | 2) << 32) | ((499L - i) << 2) | 1),
            .. new long[500],
        ];
        Refuses("flat", "canonical", [.. words.SelectMany(BitConverter.GetBytes)], TooLong);
    }

    [Theory]
    [InlineData("binary")]
    [InlineData("flat")]
    [InlineData("canonical")]
    [InlineData("text")]
    [InlineData("json")]
    public void TheLimitIsExactAndHoldsForEachMessage(string to)
    {
        var input = Encode("binary", $"(base64 = \"{Repeat("a", 3000)}\", presets = [])");
        var size = Convert("binary", to, input).Length;
        // The canonical form is measured before its trailing zero words are removed.
        var needed = to == "canonical" ? input.Length - 8 : size;
        Assert.Equal(2 * size, Convert("binary", to, [.. input, .. input], needed).Length);
        Assert.Throws<SchemaException>(() => Convert("binary", to, input, needed - 1));
    }

    [Fact]
    public void TheCallerOfACodecNamesItsLimit()
    {
        using var message = new MessageBuilder();
        var root = DynamicStructBuilder.InitRoot(message, Type);
        Assert.Throws<SchemaException>(() => TextCodec.Decode("(one = ())", root, 1000));
        Assert.Throws<SchemaException>(() => JsonCodec.Decode("{\"one\":{}}", root, 1000));
        Assert.Throws<SchemaException>(() => JsonCodec.Decode("{}" + Repeat(" ", 1000), root, 1000));
        TextCodec.Decode("(one = ())", root, 2000);
        Assert.Throws<SchemaException>(() => TextCodec.Encode(root.AsReader(), 1000));
        Assert.Throws<SchemaException>(() => JsonCodec.Encode(root.AsReader(), bytesMax: 1000));
        Assert.StartsWith("(one = (f0 = 0", TextCodec.Encode(root.AsReader(), Limits.CodecBytesMax), StringComparison.Ordinal);
    }

    [Fact]
    public void AnErrorQuotesOnlyTheStartOfALongWord()
    {
        var input = Encoding.UTF8.GetBytes($"{{\"n\":[{Repeat("9", 5000)}]}}");
        Assert.InRange(Assert.Throws<SchemaException>(() => Convert("json", "binary", input)).Message.Length, 1, 200);
    }

    private static void Refuses(string from, string to, byte[] input, string reason, int inputTimes = 1)
    {
        using var output = new MemoryStream();
        var allocated = 0L;

        // The first round also pays for what the runtime makes once.
        for (var round = 0; round < 2; round++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var converter = new MessageConverter(Type, to, oneLine: false, output, Limit);
            var refusal = Assert.Throws<SchemaException>(() => converter.Convert(from, input));
            allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal(0, output.Length);
        Assert.InRange(allocated, 0, (5L * Limit) + ((long)inputTimes * input.Length));
    }

    private static byte[] Encode(string to, string text) => Convert("text", to, Encoding.UTF8.GetBytes(text));

    private static byte[] Convert(string from, string to, byte[] input, long bytesMax = Limits.TextBytesMax)
    {
        using var output = new MemoryStream();
        new MessageConverter(Type, to, oneLine: true, output, bytesMax).Convert(from, input);
        return output.ToArray();
    }

    private static string Repeat(string part, int count) => string.Concat(Enumerable.Repeat(part, count));

    private static string Fields(string type) => string.Concat(Enumerable.Range(0, 200).Select(i => $"f{i} @{i} :{type}; "));
}
