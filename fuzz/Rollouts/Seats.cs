using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Fuzz.Rollouts;

/// <summary>
/// A machine that counts the bookings of each customer, and confirms each after a timer. Each version adds a command and changes the
/// format of snapshots.
/// </summary>
internal sealed class Seats(Build build) : ReplicatedMachine<Seats.Booking, int, long>(ContractOf(build))
{
    public const string Name = "seats";
    public const string Confirmations = "confirmations";

    private readonly Dictionary<int, long> _booked = [];

    public static MachineContract<Booking, int, long> ContractOf(Build build)
    {
        var options = new JsonSerializerOptions
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { Require } },
            DefaultIgnoreCondition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull,
        };
        return new(
            Name,
            new VersionedSerializer<Booking>(static booking => booking.Feature ?? 1, Json<Booking>()),
            Json<int>(),
            Json<long>()
        );

        void Require(JsonTypeInfo type) =>
            type
                .Properties.SingleOrDefault(static one => one.Name == nameof(Booking.Feature))
                ?.IsRequired = build.Bug == Bug.RequiresProperty;

        JsonPayloadSerializer<T> Json<T>() => new(options.GetTypeInfo<T>());
    }

    public override long Apply(MachineContext context, Booking command)
    {
        if (build.Bug == Bug.Hangs)
        {
            Thread.Sleep(Timeout.Infinite);
        }

        if (build.Bug == Bug.Throws || command.Feature > build.Version)
        {
            throw new InvalidOperationException($"{build} cannot apply {command}");
        }

        if (command.Feature is not null)
        {
            return context.Version;
        }

        var count = _booked[command.Customer] = Query(command.Customer) + 1;
        context.SetTimer($"{command.Customer}/{count}", context.Time.AddMilliseconds(count % 2_000));
        return build.Bug == Bug.RepliesDifferently ? -count : count;
    }

    public override void OnTimer(MachineContext context, string timer) => context.Publish(Confirmations, Encoding.UTF8.GetBytes(timer));

    public override void OnVersion(MachineContext context, int former)
    {
        if (build.Bug == Bug.FailsSwitch && context.Version == build.Version)
        {
            throw new InvalidOperationException($"{build} cannot convert its state");
        }
    }

    public override long Query(int query) => _booked.GetValueOrDefault(query);

    public override ulong? Digest() => (ulong)_booked.Sum(static one => (one.Key + 1) * one.Value);

    public override void Save(Stream output, int version)
    {
        var writer = new StreamWriter(output) { AutoFlush = build.Bug != Bug.ForgetsFlush };
        foreach (var (customer, count) in _booked)
        {
            writer.WriteLine($"{customer} {count + version}");
        }
    }

    public override void Load(Stream input, int version)
    {
        using var reader = new StreamReader(input);
        while (build.Bug != Bug.LoadsNothing && reader.ReadLine()?.Split(' ') is [var customer, var count])
        {
            _booked[int.Parse(customer, CultureInfo.InvariantCulture)] = long.Parse(count, CultureInfo.InvariantCulture) - version;
        }
    }

    /// <param name="Customer">Who books a seat.</param>
    /// <param name="Feature">
    /// A version number, or null for a real booking. If set, this is the command that the given version has added, and it books nothing.
    /// </param>
    internal sealed record Booking(int Customer, int? Feature = null);
}
