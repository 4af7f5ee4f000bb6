using Wetware.Host.Services.Channels;
using Wetware.Testing;

namespace Wetware.Host.Tests.Channels;

/// <summary>A channel against its model, under programs of senders and receivers.</summary>
public sealed class ChannelStateTests
{
    private const int WaitersMax = 3;

    [Fact]
    [Long]
    public void Under_any_program_it_keeps_its_order_its_bounds_and_every_value() =>
        Property.Check(new ChannelPrograms((items, bytes) => new ChannelWorld(items, bytes, WaitersMax)), cases: 500, steps: 60);

    [Fact]
    public void A_model_that_loses_returned_values_is_detected_in_a_few_steps() =>
        // The shortest failing program is send, receive, close, receive. The first receiver may return its value, and the second gets it.
        Property.Finds(new ChannelPrograms((items, bytes) => new HastyWorld(items, bytes, WaitersMax)), stepsMax: 4);

    [Fact]
    public void A_returned_value_is_delivered_before_later_ones()
    {
        var state = new ChannelState<string>(1, 100, WaitersMax);
        ChannelSend<string> a = new("a", 1),
            b = new("b", 1),
            c = new("c", 1);
        ChannelReceive<string> one = new(),
            two = new();
        state.Send(a);
        state.Receive(one);
        state.Send(b);
        state.Receive(two);
        state.Send(c);
        Assert.Equal(("a", "b"), (one.Held!.Value, two.Held!.Value));
        state.Take(one);
        Assert.Equal(ChannelOutcome.Done, c.Outcome);
        Assert.True(state.GiveBack(two));
        ChannelReceive<string> three = new(),
            four = new();
        state.Receive(three);
        state.Receive(four);
        Assert.Equal(("b", "c"), (three.Held!.Value, four.Held!.Value));
        Assert.Equal(ChannelOutcome.Pending, b.Outcome);
        state.Take(three);
        Assert.Equal(ChannelOutcome.Done, b.Outcome);
    }

    /// <summary>
    /// A wrong model: it tells receivers that the channel is empty while a receiver still holds a value that may come back.
    /// </summary>
    private sealed record HastyWorld(int ItemsMax, int BytesMax, int WaitersMax) : ChannelWorld(ItemsMax, BytesMax, WaitersMax)
    {
        protected override bool IsOver => IsClosed;
    }
}
