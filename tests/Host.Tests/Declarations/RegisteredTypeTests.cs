using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Values;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>The three examples of the manual's page on types, and what the builder registers.</summary>
[Simulated]
public sealed class RegisteredTypeTests
{
    [Fact]
    public async Task The_examples_arrive()
    {
        await using var copies = new Copies { IsStrict = true };
        using var log = new Warnings { Level = LogLevel.Information };
        var host = await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<ILoggerFactory>(log);
            wetware.AddQueue<Order>("orders");
            wetware.AddQueue<Cart>("carts");
            wetware.AddMachine<Totals>("totals");
            wetware.AddJsonConverter(new BigIntegerConverter()).AddJsonSubclass<ProblemDetails, RetryLater>("retry-later");
        });

        var cart = new Cart("ann");
        cart.Add(new("tea", 2));
        Assert.Equal(new Line("tea", 2), (await PassAsync(host, new Order("a", [new("tea", 2)]))).Lines.Single());
        Assert.Equal(new Line("tea", 2), (await PassAsync(host, cart)).Lines.Single());
        var totals = host.Services.GetRequiredService<IRemoteMachine<BigInteger, int, ProblemDetails>>();
        Assert.Equal(7, Assert.IsType<RetryLater>(await totals.ExecuteAsync(new BigInteger(7), Stop)).Seconds);
        Assert.DoesNotContain(log.Lines, static one => one.Contains("may lose data", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_caller_that_cannot_read_a_reply_is_told_that_its_command_took_effect()
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware => wetware.AddMachine<Unreadable>("unreadable"));
        var machine = host.Services.GetRequiredService<IRemoteMachine<int, int, Opaque>>();
        var failure = await Assert.ThrowsAsync<FormatException>(() => machine.ExecuteAsync(1, Stop));
        Assert.StartsWith("the command took effect, but its reply cannot be read", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_checks_stay_on_beside_a_converter_and_only_a_typed_caller_gets_the_names_of_comparers()
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware =>
        {
            wetware.AddJsonConverter(new BigIntegerConverter()).AddQueue<Plain>("texts");
            wetware.AddMachine<Counts>("counts");
        });
        await Assert.ThrowsAsync<WetwareException>(() => PassAsync(host, new Plain(1, "😀"[..1])));
        var reply = await copies.Node.Session.Machines.Get("counts").ExecuteAsync("0"u8, Stop);
        Assert.Equal("""{"All":{"a":1}}""", Encoding.UTF8.GetString(reply));
        Assert.Equal(1, (await host.Services.GetRequiredService<IRemoteMachine<int, int, Headers>>().ExecuteAsync(0, Stop)).All["A"]);
    }

    [Fact]
    public void A_name_or_a_class_is_registered_only_once()
    {
        var wetware = new WetwareBuilder(new ServiceCollection()).AddJsonSubclass<Figure, Circle>("c").AddJsonSubclass<Figure, Circle>("c");
        Assert.Throws<ArgumentException>(() => wetware.AddJsonSubclass<Figure, Ring>("c"));
        Assert.Throws<ArgumentException>(() => wetware.AddJsonSubclass<Figure, Circle>("other"));
        Assert.Throws<ArgumentException>(() => wetware.AddJsonSubclass<Figure, Figure>("f"));
    }

    private static async Task<T> PassAsync<T>(Microsoft.Extensions.Hosting.IHost host, T value)
    {
        var queue = host.Services.GetRequiredService<IMessageQueue<T>>();
        await queue.PublishAsync(value, default, Stop);
        return await queue.ConsumeAsync(cancellationToken: Stop).Select(static one => one.Value).FirstAsync(Stop);
    }

    public sealed record Order(string Id, List<Line> Lines, string? Note = null);

    public sealed record Line(string Product, int Count);

    public sealed class Cart(string owner)
    {
        private readonly List<Line> _lines = [];

        [JsonInclude]
        private int _edits;

        [JsonIgnore]
        private int? _count;

        public string Owner { get; } = owner;

        public IReadOnlyList<Line> Lines => _lines;

        public int Count() => _count ??= _lines.Sum(static line => line.Count);

        public int Add(Line line)
        {
            _lines.Add(line);
            _count = null;
            return ++_edits;
        }
    }

    private sealed class BigIntegerConverter : JsonConverter<BigInteger>
    {
        public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            BigInteger.Parse(reader.GetString()!, CultureInfo.InvariantCulture);

        public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
    }

    private sealed class RetryLater : ProblemDetails
    {
        public int Seconds { get; set; }
    }

    private sealed class Totals : JsonMachine<Box<BigInteger>, BigInteger, int, ProblemDetails>
    {
        public override ProblemDetails Query(int query) => new RetryLater { Seconds = (int)State.Value };

        protected override ProblemDetails Apply(BigInteger command)
        {
            State.Value += command;
            return Query(0);
        }
    }

    private sealed class Counts : JsonMachine<Box<int>, int, int, Headers>
    {
        public override Headers Query(int query) => new(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 });

        protected override Headers Apply(int command) => Query(0);
    }

    [JsonConverter(typeof(WriteOnlyConverter))]
    private sealed class Opaque;

    private sealed class WriteOnlyConverter : JsonConverter<Opaque>
    {
        public override Opaque Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new JsonException();

        public override void Write(Utf8JsonWriter writer, Opaque value, JsonSerializerOptions options) => writer.WriteNumberValue(1);
    }

    private sealed class Unreadable : JsonMachine<Box<int>, int, int, Opaque>
    {
        public override Opaque Query(int query) => new();

        protected override Opaque Apply(int command) => new();
    }
}
