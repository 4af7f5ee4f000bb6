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
    public async Task The_examples_arrive_and_the_start_names_the_one_that_is_not_plain_data()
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
        Assert.Equal(
            ["queue 'carts' has types that are not plain data, so their values are read back and compared: Cart"],
            log.Lines.Where(static one => one.Contains("plain data", StringComparison.Ordinal))
        );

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
        var machine = host.Services.GetRequiredService<IRemoteMachine<int, int, IComparable>>();
        var failure = await Assert.ThrowsAsync<FormatException>(() => machine.ExecuteAsync(1, Stop));
        Assert.StartsWith("the command took effect, but its reply cannot be read", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_checks_stay_on_and_a_machine_logs_what_its_message_loses()
    {
        await using var copies = new Copies();
        using var log = new Warnings { Level = LogLevel.Information };
        var host = await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<ILoggerFactory>(log);
            wetware.AddJsonConverter(new BigIntegerConverter()).AddQueue<Cents>("cents");
            wetware.AddMachine<Counts>("counts");
        });
        await Assert.ThrowsAsync<WetwareException>(() => PassAsync(host, Cents.Of(5)));
        var reply = await copies.Node.Session.Machines.Get("counts").ExecuteAsync("0"u8, Stop);
        Assert.Equal("""{"All":{"a":1}}""", Encoding.UTF8.GetString(reply));
        Assert.Equal(1, (await host.Services.GetRequiredService<IRemoteMachine<int, int, Headers>>().ExecuteAsync(0, Stop)).All["A"]);
        Assert.Single(log.Lines, static one =>
            one.StartsWith("machine 'counts' may lose data: Plain.S has half", StringComparison.Ordinal)
        );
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

        public string Owner { get; } = owner;

        public IReadOnlyList<Line> Lines => _lines;

        public void Add(Line line) => _lines.Add(line);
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

        protected override Headers Apply(int command)
        {
            Publish("out", new Plain(1, "😀"[..1]));
            return Query(0);
        }
    }

    private sealed class Unreadable : JsonMachine<Box<int>, int, int, IComparable>
    {
        public override IComparable Query(int query) => State.Value;

        protected override IComparable Apply(int command) => State.Value += command;
    }
}
