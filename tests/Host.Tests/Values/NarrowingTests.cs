using System.Text;
using System.Text.RegularExpressions;
using Wetware.Client.Serialization;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Values;

/// <summary>JSON that has more than its type can hold. The examples of Types.Tests take such changes through each entrance.</summary>
public sealed class NarrowingTests
{
    [Theory]
    [InlineData("0.10000000000000001", 0.1)]
    [InlineData("3.3333333333333333333333", 10.0 / 3)]
    [InlineData("9223372036854775808", 9223372036854775808.0)]
    [InlineData("9223372036854776000", 9223372036854775808.0)]
    [InlineData("9.223372036854776E+18", 9223372036854775808.0)]
    public void A_double_is_read_as_other_programs_write_it(string number, double expected) =>
        Assert.Equal(expected, Read<Box<double>>($$"""{"Value":{{number}}}""").Value);

    [Theory]
    [InlineData("1e400")]
    [InlineData("-1.5E400")]
    [InlineData("1e+400")]
    public void A_finite_number_does_not_become_an_infinity(string number) =>
        Assert.Contains("has a number", Assert.Throws<FormatException>(() => Read<Box<double>>($$"""{"Value":{{number}}}""")).Message);

    [Fact]
    public void Items_that_only_the_initial_comparer_tells_apart_arrive()
    {
        var value = new ByReference { All = { new(1, "", 1), new(1, "", 1) } };
        Assert.Equal(2, Replica.Dequeue<ByReference>(Replica.Enqueue(value)).All.Count);
        Assert.Equal(2, Reloaded<ByReference, ByReference>(value).All.Count);
    }

    [Fact]
    public void A_large_number_of_another_member_passes() =>
        Assert.Equal(
            new(9007199254740993, "9007199254740993", 1),
            Read<Mixed>("""{"Id":9007199254740993,"Text":"9007199254740993","Size":1}""")
        );

    [Fact]
    public void The_remedy_reads_a_refused_message()
    {
        const string Json = """{"Value":["a","a"]}""";
        Assert.StartsWith("Box.Value has items", Assert.Throws<FormatException>(static () => Read<Box<HashSet<string>>>(Json)).Message);
        Assert.Equal(["a", "a"], Read<Box<List<string>>>(Json).Value);
    }

    [Fact]
    public void A_command_that_would_lose_an_item_is_applied_only_below_level_11()
    {
        var command = "[1,1]"u8.ToArray();
        var old = Replica.Start(Create, FeatureLevel.ClosedTypes - 1);
        Assert.Equal("1"u8, old.Execute(command));
        Assert.Equal(1UL, old.Replay().Core.Commands);

        var present = Replica.Start(Create);
        Assert.Contains("would keep only one", Assert.ThrowsAny<Exception>(() => present.Execute(command)).Message);
        Assert.Equal("2"u8, present.Execute("[1,2]"u8.ToArray()));

        static Echo<HashSet<int>, int> Create() => new(static all => all.Count);
    }

    [Fact]
    public void A_snapshot_keeps_its_fractions()
    {
        Assert.Equal(19.9, Reloaded<decimal, double>(19.90m));
        Assert.Equal(0.5f, Reloaded<double, float>(0.5));
        AssertRefused(static () => Reloaded<decimal, double>(1m / 3));
        AssertRefused(static () => Reloaded<double, float>(1.0 / 3));
        AssertRefused(static () => Reloaded<double, decimal>(1e-40));

        static void AssertRefused(Func<object> load) =>
            Assert.Contains("Box.Value has a number", Assert.ThrowsAny<Exception>(load).Message);
    }

    [Fact]
    public void The_quick_search_finds_each_large_whole_number()
    {
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var json = random.GetString("11111111.,", random.Next(40));
            var expected = Regex.IsMatch(json, "(^|,)1{4}", RegexOptions.ExplicitCapture, TimeSpan.FromMinutes(1));
            Assert.True(expected == Rounding.MayHaveLargeNumber(Encoding.UTF8.GetBytes(json), digits: 4), json);
        }
    }

    private static T Read<T>(string json) => Replica.Dequeue<T>((Encoding.UTF8.GetBytes(json), default));

    private static TNew Reloaded<TOld, TNew>(TOld value)
    {
        var replica = Replica.Start(static () => new Keeper<TOld>());
        ((Keeper<TOld>)replica.Core.Machine).State.Value = value;
        return ((Keeper<TNew>)replica.Reload(static () => new Keeper<TNew>()).Core.Machine).State.Value!;
    }

    public sealed record Mixed(long Id, string Text, double Size);

    public sealed class ByReference
    {
        public HashSet<Mixed> All { get; set; } = [with(ReferenceEqualityComparer.Instance)];
    }
}
