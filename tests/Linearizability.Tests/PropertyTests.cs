using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Linearizability.Tests;

/// <summary>A property uses FsCheck's configuration, and says what it has compared.</summary>
public sealed class PropertyTests
{
    private static readonly Linearizable<int[]> s_shelf = Linearizable.Of(static () => new int[1]);

    [Fact]
    public void Registered_generators_are_used_also_for_plain_values()
    {
        Assert.Contains(
            "Sell(sold, Sku { Code = SKU1 }.Code)",
            Check(s_shelf.Operation((int[] sold, Sku sku) => Sell(sold, sku.Code)), typeof(Skus)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "not linearizable",
            Check(s_shelf.Operation((int[] sold, string code) => Sell(sold, code)), typeof(Codes)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Long]
    public void A_gap_fails_until_it_is_accepted_and_is_then_listed()
    {
        var test = s_shelf.Operation(sold => Volatile.Read(ref sold[0])).Operation((int[] sold, string code) => Sell(sold, code));
        var output = PropertyOutput.Of(test.ToProperty(new() { Accepts = Classes.AdviceOf(Check(test)) }), seed: 7, cases: 3).Text;
        Assert.StartsWith("Ok, passed 3 tests", output, StringComparison.Ordinal);
        Assert.Contains("compared: Sell(sold, code): 1 distinct result", output, StringComparison.Ordinal);
        Assert.Contains("unchecked: every call of Sell(sold, code) threw ArgumentException", output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_case_shows_the_summary_of_Explore() =>
        Assert.Matches(
            @"seed \d+: \d+ runs, \d+ of them with overlap; .*\ncompared: Interlocked.*: \d+ distinct results in \d+ calls",
            Check(s_shelf.Operation(sold => Interlocked.Increment(ref sold[0])))
        );

    [Fact]
    public void Its_calls_must_overlap() =>
        Assert.Contains("calls never overlapped", Check(s_shelf.Operation(sold => sold[0]++).SingleCaller()), StringComparison.Ordinal);

    private static int Sell(int[] sold, string code) => code == "SKU1" ? ++sold[0] : throw new ArgumentException("not a SKU", nameof(code));

    private static string Check(Linearizable<int[]> test, params Type[] generators) =>
        PropertyOutput.Of(test.ToProperty(new() { ShrinkSchedules = 50, ReportFolder = null }), seed: 7, cases: 3, generators).Text;

    public sealed record Sku(string Code);

    public static class Skus
    {
        public static Arbitrary<Sku> Valid() => Gen.Constant(new Sku("SKU1")).ToArbitrary();
    }

    public static class Codes
    {
        public static Arbitrary<string> Valid() => Gen.Constant("SKU1").ToArbitrary();
    }
}
