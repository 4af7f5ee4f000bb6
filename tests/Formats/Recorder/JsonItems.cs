using System.Text;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Host;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>
/// A cluster with a JSON machine, which has one payment in its snapshot and two in its log. It is read by a build whose enum has other
/// numbers.
/// </summary>
internal static class JsonItems
{
    public const int FormatMin = 11;

    private const string Name = "books";

    public static async Task WriteAsync(string folder, CancellationToken limit)
    {
        await using var node = await WetwareNode.StartAsync(Options<Written.Status>(folder), cancellationToken: limit);
        await node.WhenReadyAsync(limit);
        var queue = await node.Session.Queues.OpenAsync("receipts", default, limit);
        var books = node.Session.Machines.Get(Name);
        await books.ExecuteAsync(Utf8(CommandOf("Ann", "")), idempotencyKey: "first", limit);

        // After this many bytes of entries, a backup saves the state instead of carrying them over.
        for (var i = 0; i < 5; i++)
        {
            await books.ExecuteAsync(Utf8("{}".PadRight(MachineLimits.CommandBytesMax)), limit);
        }

        await Polling.UntilAsync(async () =>
        {
            using var backup = await node.Session.OpenBackupAsync(cancellationToken: limit);
            await backup.FinishAsync(limit);
            await books.ExecuteAsync("{}"u8, limit);
            return (await node.Session.Machines.ListAsync(limit))[0].Replicas[0].Bytes is > 0 and < MachineLimits.CommandBytesMax;
        });

        await books.ExecuteAsync(Utf8(CommandOf("Bob", "")), limit);
        await books.ExecuteAsync(Utf8(CommandOf("Cy", ",\"ww:enums\":\"Status:New,Paid\"")), limit);
        await Polling.UntilAsync(async () => (await queue.StatsAsync(limit)).Accepted == 3);
    }

    public static async Task<List<string>> ListAsync(string folder, CancellationToken limit)
    {
        await using var node = await WetwareNode.StartAsync(Options<Read.Status>(folder), cancellationToken: limit);
        await node.WhenReadyAsync(limit);
        List<string> items = [Encoding.UTF8.GetString(await node.Session.Machines.Get(Name).QueryAsync("\"ANN\""u8, limit))];
        var replica = (await node.Session.Machines.ListAsync(limit))[0].Replicas[0];
        items.Add(Line($"commands {replica.Commands}"));
        await foreach (var message in (await node.Session.Queues.FindAsync("receipts", limit)).ScanAsync(cancellationToken: limit))
        {
            items.Add($"{Encoding.UTF8.GetString(message.Payload.Span)} {string.Join(' ', HeaderCodec.Decode(message.Headers))}");
        }

        return items;
    }

    private static string CommandOf(string payer, string ending) =>
        $$"""{"Payment":{"$type":"Card","Digits":42,"Payer":"{{payer}}","Amount":40},"Status":1{{ending}}}""";

    private static WetwareOptions Options<TStatus>(string folder) =>
        new() { DataFolder = folder, Machines = [new(Name, static () => new Books<TStatus>())] };

    internal static class Written
    {
        internal enum Status
        {
            New,
            Paid,
        }
    }

    internal static class Read
    {
        internal enum Status
        {
            New,
            Cancelled,
            Paid,
        }
    }

    internal abstract record Payment(string Payer)
    {
        public decimal Amount { get; private set; }
    }

    internal sealed record Card(string Payer, int Digits) : Payment(Payer);

    internal sealed record Entry<TStatus>(Payment? Payment, TStatus Status);

    internal sealed class Ledger<TStatus>
    {
        [JsonInclude]
        private decimal _sum;

        public Dictionary<string, Entry<TStatus>> ByPayer { get; } = [with(StringComparer.OrdinalIgnoreCase)];

        public Stack<Entry<TStatus>> History { get; } = [];

        public decimal Add(decimal amount) => _sum += amount;
    }

    private sealed class Books<TStatus> : JsonMachine<Ledger<TStatus>, Entry<TStatus>, string, string>
    {
        public override string Query(string query)
        {
            var entries = State.History.Select(static one => Line($"{one.Payment!.Payer} {((Card)one.Payment).Digits} {one.Status}"));
            return Line(
                $"{string.Join(", ", entries)}; sum {State.Add(0)}; shared {ReferenceEquals(State.ByPayer[query], State.History.Last())}"
            );
        }

        protected override string Apply(Entry<TStatus> command)
        {
            if (command.Payment is { } payment)
            {
                State.History.Push(State.ByPayer[payment.Payer] = command);
                State.Add(payment.Amount);
                Publish("receipts", command.Status);
            }

            return "done";
        }
    }
}
