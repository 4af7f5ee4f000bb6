using System.Text.Json.Serialization;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Values;

/// <summary>Values that JSON cannot write, and builds whose values have different sizes.</summary>
[Medium]
public sealed class ValueLimitTests
{
    private static readonly byte[] s_zero = "0"u8.ToArray();

    [Fact]
    public void A_getter_that_throws_is_left_out() =>
        Assert.Equal("""[{"All":[1,3],"Mean":2},{"All":[]}]"""u8, Replica.Write<Grades[]>([new([1, 3]), new([])]));

    [Fact]
    public void The_exception_of_a_callback_stays_as_it_is() =>
        Assert.Throws<ArithmeticException>(static () => Replica.Write(new Validates()));

    [Theory]
    [InlineData(false, 8_000, 3, MachineStatus.Ok)]
    [InlineData(true, 100_000, 340, MachineStatus.OutboxFull)]
    internal void A_build_with_larger_values_applies_the_same_commands_at_a_limit(
        bool publishes,
        int chars,
        int requests,
        MachineStatus last
    )
    {
        var text = new string('a', chars);
        var replica = Replica.Start(() => new Echo<int, Before.Note>(_ => new(text), publishes));
        replica.Execute(s_zero);
        var statuses = Enumerable.Range(0, requests).Select(_ => (MachineStatus)replica.Propose(s_zero, count: 100)[0]).ToArray();
        replica.Checkpoint();
        var next = replica.Replay(() => new Echo<int, After.Note>(_ => new(text, text[..(chars / 2)]), publishes));
        Assert.Equal((last, "", replica.Core.Commands), (statuses[^1], next.Core.Mismatch, next.Core.Commands));
    }

    [Theory]
    [InlineData(4_000, 100)]
    [InlineData(20_000, 100)]
    [InlineData(200_000, 1)]
    public void Results_that_the_proposer_did_not_expect_cut_no_batch_and_answer_its_retry(int chars, int count)
    {
        var text = new string('a', chars);
        var replica = Replica.Start(() => new Echo<int, Before.Note>(_ => new(text), false));
        var reply = replica.Propose(s_zero, count);
        Assert.True(reply.Length > chars * count);
        Assert.Equal(reply, replica.Reload().Retry());
        Assert.Equal(reply, replica.Retry());
        replica.Checkpoint();
        var next = replica.Replay(() => new Echo<int, After.Note>(_ => new(text, text), false));
        Assert.Equal(("", (ulong)count, (ulong)count), (next.Core.Mismatch, replica.Core.Commands, next.Core.Commands));
    }

    [Fact]
    public void A_build_whose_stored_replies_reach_their_limit_keeps_its_sessions()
    {
        var replica = Replica.Start(static () => new Echo<int, Before.Note>(static _ => new(""), false));
        var oldest = replica.Session;
        for (var i = 0; i < 300; i++)
        {
            replica.Execute(s_zero);
            replica.Session = replica.OpenSession();
        }

        replica.Session = oldest;
        replica.Execute(s_zero);
        var text = new string('a', 250_000);
        var next = replica.Replay(() => new Echo<int, After.Note>(_ => new("", text), false));
        next.Core.CheckInvariants();
        Assert.Equal(301UL, next.Core.Commands);
        Assert.InRange(next.Core.BytesHeld, 60 << 20, 65 << 20);
    }

    [Fact]
    public void A_session_that_fills_the_limit_alone_keeps_its_latest_reply()
    {
        var text = new string('a', 250_000);
        var replica = Replica.Start(static () => new Echo<int, Before.Note>(static _ => new(""), false));
        for (var i = 0; i < 3; i++)
        {
            replica.Propose(s_zero, count: 100);
        }

        var next = replica.Replay(() => new Echo<int, After.Note>(_ => new("", text), false));
        Assert.True(next.Retry().Length > 100 * text.Length);
        Assert.Equal(300UL, next.Core.Commands);
        next.Core.CheckInvariants();
    }

    private static class Before
    {
        public sealed record Note(string Text);
    }

    private static class After
    {
        public sealed record Note(string Text, string? Summary);
    }

    private sealed record Grades(int[] All)
    {
        public double Mean => All.Average();
    }

    private sealed class Validates : IJsonOnSerializing
    {
        public void OnSerializing() => throw new ArithmeticException();
    }
}
