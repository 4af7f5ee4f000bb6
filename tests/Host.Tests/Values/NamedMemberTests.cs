using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Values;

/// <summary>Classes that share a name, and setters that refuse what is stored.</summary>
public sealed class NamedMemberTests
{
    [Fact]
    public void A_short_name_is_read_as_the_namesake_that_needs_no_further_member()
    {
        Assert.Equal(new Orders.Paid(1), Receive("""{"$type":"Paid","Id":1}"""));
        Assert.Equal(new Bills.Paid(1, 2), Receive("""{"$type":"Paid","Id":1,"Amount":2}"""));
        Assert.Equal(new Orders.Paid(1), Load<Change>("""{"$type":"Paid","Id":1}"""));
    }

    [Fact]
    public void A_command_of_level_9_is_read_under_no_name_that_release_0_8_refuses()
    {
        var command = """{"First":{"$type":"Paid","Id":1},"Size":0,"ww:enums":"Size:Large"}"""u8.ToArray();
        var earlier = new Level9Serializer<Sized>(PayloadJson.Default, isCall: true);
        Assert.Throws<FormatException>(() => earlier.Deserialize(command));
        Assert.Equal(new(new Orders.Paid(1), Size.Large), Replica.Read<Sized>(command));

        var named = Encoding.UTF8.GetString(command).Replace("Paid", typeof(Orders.Paid).FullName, StringComparison.Ordinal);
        Assert.Equal(new(new Orders.Paid(1), Size.Large), earlier.Deserialize(Encoding.UTF8.GetBytes(named)));
    }

    [Fact]
    public void An_optional_member_tells_no_namesakes_apart_and_a_registered_name_does()
    {
        const string Stored = """{"$type":"Sent","Id":1}""";
        var failure = Assert.Throws<FormatException>(static () => Receive(Stored));
        Assert.Contains("AddJsonSubclass<Change, T>(\"Sent\")", failure.Message, StringComparison.Ordinal);
        var json = PayloadJson.Default.With(new([], [new(typeof(Change), typeof(Bills.Sent), "Sent")]));
        Assert.Equal(new Bills.Sent(1), Receive(Stored, json));
    }

    [Fact]
    public void A_stored_value_that_a_setter_refuses_goes_into_the_field_that_its_getter_returns()
    {
        // A build in which the field is called _level has stored this.
        var gauge = Load<Gauge>("""{"Max":4,"Level":5,"Level:field":5}""");
        Assert.Equal((4, 5), (gauge.Max, gauge.Level));

        var replica = Replica.Start(() => new Echo<int, Gauge>(_ => gauge, publishes: false), ClusterLevel.Tenth);
        ((Echo<int, Gauge>)replica.Core.Machine).State.Value = gauge;
        Assert.Null(replica.Loss);
        Assert.Equal(5, ((Echo<int, Gauge>)replica.Reload().Core.Machine).State.Value.Level);

        // From level 11 on, only the name pairs a field with its property.
        replica.Level = ClusterLevel.Eleventh;
        replica.Checkpoint();
        Assert.Contains("Gauge.Level throws", replica.Loss, StringComparison.Ordinal);
        var named = Replica.Start(static () => new Echo<int, NamedGauge>(static _ => default, publishes: false));
        ((Echo<int, NamedGauge>)named.Core.Machine).State.Value = new NamedGauge { Max = 5, Level = 5 } with { Max = 4 };
        Assert.Null(named.Loss);
        Assert.Equal(5, ((Echo<int, NamedGauge>)named.Reload().Core.Machine).State.Value.Level);
    }

    [Fact]
    public void Any_other_setter_that_refuses_a_stored_value_is_named_with_its_remedies()
    {
        const string Stored = """{"Max":4,"Level":5}""";
        Assert.Equal(
            "ScaledGauge.Level refuses its stored value (too high); let its setter accept the value, or name its field after it",
            Assert.Throws<JsonException>(static () => Load<ScaledGauge>(Stored)).Message
        );
        Assert.Equal(5, Load<LenientGauge>(Stored).Level);
        Assert.Equal(5, Load<Gauge>(Stored).Level);
    }

    private static Change Receive(string stored, PayloadJson? json = null) =>
        Replica.Dequeue<Change>((Encoding.UTF8.GetBytes(stored), default), json);

    /// <summary>Loads a value from the snapshot of another build.</summary>
    private static T Load<T>(string stored)
    {
        var machine = new Echo<int, T>(static _ => default!);
        ((IReplicatedMachine)machine).Load(new MemoryStream(Encoding.UTF8.GetBytes($"#tree 0 \n{{\"Value\":{stored}}}")), 1);
        return machine.State.Value!;
    }

    public enum Size
    {
        Small,
        Large,
    }

    public sealed record Sized(Change First, Size Size);

    public abstract record Change;

    public static class Orders
    {
        public sealed record Paid(int Id) : Change;

        public sealed record Sent(int Id) : Change;
    }

    public static class Bills
    {
        public sealed record Paid(int Id, int Amount) : Change;

        public sealed record Sent(int Id, string? Note = null) : Change;
    }

    public struct Gauge
    {
        [JsonInclude]
        private int _reading;

        public int Max { get; set; }

        public int Level
        {
            readonly get => _reading;
            set => _reading = value <= Max ? value : throw new InvalidOperationException("too high");
        }
    }

    public struct NamedGauge
    {
        private int _level;

        public int Max { get; set; }

        public int Level
        {
            readonly get => _level;
            set => _level = value <= Max ? value : throw new InvalidOperationException("too high");
        }
    }

    public sealed class ScaledGauge
    {
        [JsonIgnore]
        private int _tenths;

        public int Max { get; set; }

        public int Level
        {
            get => _tenths / 10;
            set => _tenths = value <= Max ? 10 * value : throw new InvalidOperationException("too high");
        }
    }

    public sealed class LenientGauge
    {
        [JsonIgnore]
        private int _tenths;

        public int Max { get; set; }

        public int Level
        {
            get => _tenths / 10;
            set => _tenths = 10 * value;
        }
    }
}
