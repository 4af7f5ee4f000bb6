using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Samples.Ledger;

/// <summary>Moves money now, or after a delay. Money enters through the account "bank", which alone can be overdrawn.</summary>
internal sealed record Transfer(string From, string To, long Cents, TimeSpan Delay = default);

internal sealed record Books(Dictionary<string, long> Balances, Dictionary<string, Transfer> Scheduled);

// With these options, a command that lacks a property fails before it reaches the machine.
[JsonSourceGenerationOptions(RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(Books))]
internal sealed partial class Json : JsonSerializerContext;

/// <summary>Commands are transfers, queries are names of accounts, and replies are balances.</summary>
internal sealed class Ledger() : ReplicatedMachine<Transfer, string, long>(Contract)
{
    private Books _books = new([], []);

    public static MachineContract<Transfer, string, long> Contract { get; } =
        new(
            "ledger",
            new JsonPayloadSerializer<Transfer>(Json.Default.Transfer),
            new JsonPayloadSerializer<string>(Json.Default.String),
            new JsonPayloadSerializer<long>(Json.Default.Int64)
        );

    public override long Apply(MachineContext context, Transfer command)
    {
        if (command is not { From.Length: < 100, To.Length: < 100, Cents: > 0 and <= 1_000_000, Delay.TotalDays: >= 0 and <= 365 })
        {
            context.Reject("a transfer has two accounts, up to 1,000,000 cents, and a delay of up to a year");
        }
        else if (command.Delay > TimeSpan.Zero)
        {
            var timer = $"{context.CommandNumber}";
            _books.Scheduled.Add(timer, command);
            context.SetTimer(timer, context.Time + command.Delay);
        }
        else if (!TryMove(command))
        {
            context.Reject($"{command.From} has only {Query(command.From)} cents");
        }

        return Query(command.From);
    }

    public override void OnTimer(MachineContext context, string timer)
    {
        _books.Scheduled.Remove(timer, out var due);
        context.Publish(
            "payments",
            Encoding.UTF8.GetBytes($"{due!.From} {(TryMove(due) ? "paid" : "could not pay")} {due.To} {due.Cents}")
        );
    }

    public override long Query(string query) => _books.Balances.GetValueOrDefault(query);

    public override void Save(Stream output, int version) => JsonSerializer.Serialize(output, _books, Json.Default.Books);

    public override void Load(Stream input, int version) => _books = JsonSerializer.Deserialize(input, Json.Default.Books)!;

    /// <summary>
    /// Hashes the state, so that replicas can be compared. It is a sum, because a dictionary's order can differ after a snapshot is loaded.
    /// </summary>
    public override ulong? Digest() =>
        _books.Balances.Values.Aggregate((ulong)_books.Scheduled.Count, static (sum, cents) => sum + (ulong)(cents * cents));

    private bool TryMove(Transfer transfer)
    {
        if (transfer.From != "bank" && Query(transfer.From) < transfer.Cents)
        {
            return false;
        }

        _books.Balances[transfer.From] = Query(transfer.From) - transfer.Cents;
        _books.Balances[transfer.To] = Query(transfer.To) + transfer.Cents;
        return true;
    }
}
