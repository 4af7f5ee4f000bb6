using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Hosting;

[JsonDerivedType(typeof(Book), "book"), JsonDerivedType(typeof(Cancel), "cancel")]
internal abstract record SeatCommand;

internal sealed record Book(int Seat) : SeatCommand, IReturns<Booking?>;

internal sealed record Cancel(int Seat) : SeatCommand, IReturns<bool>;

internal sealed record CountSeats : IReturns<int>;

internal sealed record Booking(int Seat, DateTimeOffset At);

[JsonSerializable(typeof(SeatCommand)), JsonSerializable(typeof(CountSeats))]
[JsonSerializable(typeof(object)), JsonSerializable(typeof(Booking)), JsonSerializable(typeof(bool))]
internal sealed partial class SeatJson : JsonSerializerContext;

/// <summary>The machine of the manual whose commands declare their replies.</summary>
internal sealed class Seats() : ReplicatedMachine<SeatCommand, CountSeats, object>(Contract)
{
    private readonly SortedSet<int> _taken = [];

    public static MachineContract<SeatCommand, CountSeats, object> Contract { get; } =
        new(
            "seats",
            new JsonPayloadSerializer<SeatCommand>(SeatJson.Default.SeatCommand),
            new JsonPayloadSerializer<CountSeats>(SeatJson.Default.CountSeats),
            new JsonPayloadSerializer<object>(SeatJson.Default.Object)
        );

    public override object Apply(MachineContext context, SeatCommand command) =>
        command switch
        {
            // A bug for the tests: the serializer does not know this type.
            Book { Seat: < 0 } => Guid.Empty,
            Book book when _taken.Add(book.Seat) => new Booking(book.Seat, context.Time),
            Cancel cancel => _taken.Remove(cancel.Seat),
            _ => null!,
        };

    public override object Query(CountSeats query) => _taken.Count;

    public override void Save(Stream output, int version) => output.Write([.. _taken.SelectMany(BitConverter.GetBytes)]);

    public override void Load(Stream input, int version)
    {
        var seat = new byte[sizeof(int)];
        while (input.ReadAtLeast(seat, seat.Length, throwOnEndOfStream: false) > 0)
        {
            _taken.Add(BitConverter.ToInt32(seat));
        }
    }
}

internal sealed class WaitingList(IRemoteMachine<SeatCommand, CountSeats, object> seats) : IMessageHandler<int>
{
    public async ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken)
    {
        var booking = await seats.ExecutePooledAsync(new Book(message.Value), cancellationToken);
        if (booking is null)
        {
            await message.Lease.NackAsync(TimeSpan.FromMinutes(5), cancellationToken);
        }
    }
}
