namespace Wetware.Types.Tests;

/// <summary>Each <see cref="Example"/> passes each entrance into a second process.</summary>
[Medium]
public sealed class ExampleTests
{
    [Fact]
    public void Each_arrives_equal_or_its_sender_names_the_member()
    {
        using var batches = new Batches();
        var build = batches.Compile(Example.Unchanged.Select(static one => one.Write()));
        var outcomes = Outcome.Of(build, build, Example.Unchanged.SelectMany(static one => one.Passages));

        // A snapshot can keep what a message cannot, so only the message has to be refused.
        AssertEach(Example.Unchanged, outcomes, static (example, outcome) =>
            outcome.Sent.Refusal is { } refusal
                ? example.Refusal is not null && refusal.Contains(example.Refusal, StringComparison.Ordinal)
                : outcome is { IsEqual: true, Said: "" } && (example.Refusal is null || outcome.Sent.Entrance != Driver.Entrance.Message)
        );
    }

    [Fact]
    public void A_later_build_reads_each_rightly_or_names_the_change()
    {
        using var batches = new Batches();
        var first = batches.Compile(Example.Changed.Select(static one => one.Write()));
        var later = batches.Compile(Example.Changed.Select(static one => one.Write(isLater: true)));
        var outcomes = Outcome.Of(first, later, Example.Changed.SelectMany(static one => one.Passages));

        AssertEach(Example.Changed, outcomes, static (example, outcome) =>
            outcome.Sent.Refusal is null
            && (
                example.Refusal is null || (example.Shown is not null && outcome.Refusal is null)
                    ? outcome.Received.Seen.GetValueOrDefault("probe text") == $"'{example.Shown}'"
                    : outcome.Refusal?.Contains(example.Refusal, StringComparison.Ordinal) == true
            )
        );
    }

    private static void AssertEach(Example[] examples, List<Outcome> outcomes, Func<Example, Outcome, bool> isRight)
    {
        var wrong = outcomes.FindAll(outcome => !isRight(examples.Single(one => one.Case == outcome.Sent.Case), outcome));
        Assert.True(wrong.Count == 0, string.Join('\n', wrong.Select(static one => $"{one.Sent.Case}: {one}")));
    }
}
