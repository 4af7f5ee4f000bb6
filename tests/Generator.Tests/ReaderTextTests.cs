using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Compiler;
using Wetware.Compiler.Request;
using Wetware.Generator.Tests.Generated.Hard;
using Wetware.Testing;

namespace Wetware.Generator.Tests;

/// <summary>LINQ and <c>ToString</c> on the readers of hard.capnp.</summary>
public sealed class ReaderTextTests
{
    [Fact]
    public void ListsAreQueriedAndPrinted()
    {
        var defaults = default(Defaults.Reader);
        Assert.Equal(2, defaults.Bools.Count(flag => flag));
        Assert.Equal(-2, defaults.Numbers.Min());
        Assert.Equal("[true, false, true] [1, -2, 3] 0x\"00ff10\"", $"{defaults.Bools} {defaults.Numbers} {defaults.Data}");
        Assert.Contains("float64 = -inf, words = default", defaults.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void OnlyActiveMembersArePrintedAlsoWithoutGeneratedCode()
    {
        using var message = new MessageBuilder();
        var root = message.InitRoot<LateUnion.Builder>();
        root.InitLatest().InitY(1).SetText(0, "\"é\"\n");
        const string Latest = """latest = (x = 0, y = ["\"é\"\n"], z = (p = void))""";
        Assert.Equal($"(a = 0, {Latest}, c = nan)", root.ToString());

        var path = Path.Combine(Conformance.Root, "tests/Generator.Tests/Schemas/hard.capnp");
        var schemas = SchemaRegistry.Load(RequestWriter.Write(new SchemaCompiler([], [Conformance.Root]).Compile([path])));
        var reader = new DynamicStructReader(schemas.GetStruct(LateUnion.TypeId), root.AsReader().Raw);
        Assert.Equal($"(a = 0, c = nan, {Latest})", reader.ToString());
    }

    [Fact]
    public void LongMalformedAndEndedMessagesDoNotThrow()
    {
        using var message = new MessageBuilder();
        var root = message.InitRoot<LateUnion.Builder>();
        var reader = root.AsReader();
        root.InitLatest().InitY(100_000);
        Assert.Equal("...", reader.ToString()[(64 * 1024)..]);

        root.Raw.GetPointer(0).InitStruct(new(1, 0));
        Assert.StartsWith("(a = 0 <text or data was expected", reader.ToString(), StringComparison.Ordinal);

        message.Reset();
        Assert.StartsWith("( <the message has ended", reader.ToString(), StringComparison.Ordinal);
    }
}
