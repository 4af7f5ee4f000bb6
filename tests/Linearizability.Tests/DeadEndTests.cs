using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Linearizability.Tests;

/// <summary>The search turns back early where an answer can never be right. That must not change a verdict.</summary>
public sealed class DeadEndTests
{
    [Fact]
    [Long]
    public void Turning_back_early_never_changes_a_verdict()
    {
        var random = new Prng(Property.Seed());
        var early = Model.Map<string, string>(missing: "");
        var patient = early with { Monitor = null, Excludes = null, HadNoEffect = null, IsReadOnly = null };
        var verdicts = new int[3];
        for (var round = 0; round < 20_000; round++)
        {
            var history = Draw(ref random, random.Between(2, 8));
            var expected = patient.Check(history).Verdict;
            Assert.True(early.Check(history).Verdict == expected, $"{expected}: {string.Join("; ", history)}");
            verdicts[(int)expected]++;
        }

        Assert.True(verdicts[1] > 1000 && verdicts[2] > 1000, "both verdicts occur");
    }

    private static Operation<MapCall<string, string>, object?>[] Draw(ref Prng random, int operations)
    {
        var history = new Operation<MapCall<string, string>, object?>[operations];
        for (var i = 0; i < operations; i++)
        {
            var invoked = random.Between(0, 10);
            var call = random.Below(8) switch
            {
                0 => MapCall<string, string>.Put("k", Text(ref random)),
                1 => MapCall<string, string>.CompareAndSwap("k", Text(ref random), Text(ref random)),
                < 5 => MapCall<string, string>.Append("k", Text(ref random)),
                _ => MapCall<string, string>.Get("k"),
            };
            object output = call.Verb == Verb.Read ? Text(ref random) + Text(ref random) : random.Chance(0.5);
            history[i] = new(
                i,
                call,
                output,
                invoked,
                invoked + random.Between(0, 6),
                random.Chance(0.1) ? CallOutcome.Unknown : CallOutcome.Known
            );
        }

        return history;
    }

    private static string Text(ref Prng random) =>
        random.Below(4) switch
        {
            0 => "",
            1 => "a",
            2 => "b",
            _ => "ab",
        };
}
