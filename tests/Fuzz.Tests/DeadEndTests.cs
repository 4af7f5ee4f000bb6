using Wetware.Core;
using Wetware.Fuzz.Linearizability;
using Wetware.Testing;

namespace Wetware.Fuzz.Tests;

/// <summary>The search turns back early where an answer can never be right. That must not change a verdict.</summary>
[Long]
public sealed class DeadEndTests
{
    [Fact]
    public void Turning_back_early_never_changes_a_verdict()
    {
        var random = new Prng(Property.Seed());
        var early = new Checker<string, KeyValueCall>(new KeyValueModel());
        var patient = new Checker<string, KeyValueCall>(new PatientModel());
        var verdicts = new int[3];
        for (var round = 0; round < 30_000; round++)
        {
            var history = Draw(ref random, random.Between(2, 8));
            var expected = patient.Check(history, TimeSpan.FromMinutes(1)).Verdict;
            Assert.True(early.Check(history, TimeSpan.FromMinutes(1)).Verdict == expected, $"{expected}: {string.Join("; ", history)}");
            verdicts[(int)expected]++;
        }

        Assert.True(verdicts[1] > 1000 && verdicts[2] > 1000, "both verdicts occur");
    }

    private static Operation<KeyValueCall>[] Draw(ref Prng random, int operations)
    {
        var history = new Operation<KeyValueCall>[operations];
        for (var i = 0; i < operations; i++)
        {
            var invoked = random.Between(0, 10);
            var call = random.Below(8) switch
            {
                0 => KeyValueCall.Put("k", Text(ref random)),
                1 => KeyValueCall.CompareAndSwap("k", Text(ref random), Text(ref random), random.Chance(0.5)),
                < 5 => KeyValueCall.Append("k", Text(ref random)),
                _ => KeyValueCall.Get("k", Text(ref random) + Text(ref random)),
            };
            history[i] = new(i, invoked, random.Chance(0.1) ? Operation.Open : invoked + random.Between(0, 6), call);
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

    /// <summary>The same model, without the knowledge that saves time.</summary>
    private sealed class PatientModel : IModel<string, KeyValueCall>
    {
        private readonly KeyValueModel _model = new();

        public string Initial => _model.Initial;

        public string PartOf(KeyValueCall call) => _model.PartOf(call);

        public bool IsRead(KeyValueCall call) => _model.IsRead(call);

        public bool Step(string state, KeyValueCall call, out string next) => _model.Step(state, call, out next);
    }
}
