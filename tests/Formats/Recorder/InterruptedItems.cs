using System.Buffers;
using System.Text;
using Wetware.Client;
using Wetware.Host;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>
/// Starts the nodes of a cluster that was stopped in the middle of its work, and lists what clients get from it. The recorder and the
/// tests share this code, which uses only the API that release 0.2.0 had.
/// </summary>
internal static class InterruptedItems
{
    public const string Machine = "words";
    public const string Published = "published";

    /// <summary>The key of a write that no majority has stored. It may take effect or not.</summary>
    public const string Undecided = "undecided";

    /// <summary>A machine that joins its commands, and publishes each.</summary>
    /// <param name="replyTo">Computes the reply to a word.</param>
    public static MachineRegistration Registration(Func<string, string> replyTo) => new(Machine, () => new Words(replyTo));

    public static WetwareOptions Options(string folder, int member, WetwareNode? first) =>
        new()
        {
            DataFolder = Path.Combine(folder, Line($"{member}")),
            Open = true,
            Join = first is null ? [] : [$"{first.Addresses[0]}"],
        };

    /// <summary>Waits until no split and no message of the machine is under way, and lists all queues, keys and words.</summary>
    public static async Task<List<string>> ListAsync(WetwareSession session, bool hasMachine, CancellationToken limit)
    {
        await Polling.UntilAsync(async () => (await session.Groups.ListAsync(limit)).All(static group => group.SplitFrom is null));
        List<string> items = [];
        if (hasMachine)
        {
            var words = Encoding.UTF8.GetString(await session.Machines.Get(Machine).ExecuteAsync([], limit));
            var published = await session.Queues.FindAsync(Published, limit);
            await Polling.UntilAsync(async () => (await published.StatsAsync(limit)).Accepted >= (ulong)words.Count(' '));
            items.Add($"machine{words}");
        }

        var queues = (await session.Queues.ListAsync(limit)).Select(static queue => queue.Name).Order(StringComparer.Ordinal);
        foreach (var name in queues.Where(static name => !name.StartsWith("ww/", StringComparison.Ordinal)))
        {
            var queue = await session.Queues.FindAsync(name, limit);
            var messages = await queue.ScanAsync(cancellationToken: limit).ToListAsync(limit);
            var text = string.Join(' ', messages.Select(static one => Line($"{one.Offset}:{Show(one.Payload)}")));
            var delayed = messages.Count(static one => one.State == MessageState.Delayed);
            items.Add(Line($"queue {name} in group {queue.Group} has {messages.Count}, {delayed} delayed: {Show(Utf8(text))}"));
        }

        await foreach (var key in session.Keys.ListAsync("", limit))
        {
            if (key.Key != Undecided)
            {
                items.Add($"key {key.Key} {Show(key.Value)}");
            }
        }

        return items;
    }

    private sealed class Words(Func<string, string> replyTo) : IReplicatedMachine
    {
        private string _text = "";

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            if (command.IsEmpty)
            {
                Query(command, reply);
                return;
            }

            var word = Encoding.UTF8.GetString(command);
            Encoding.UTF8.GetBytes(replyTo(word), reply);
            _text += $" {word}";
            context.Publish(Published, command);
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => Encoding.UTF8.GetBytes(_text, answer);

        public void Save(Stream output, int version) => output.Write(Encoding.UTF8.GetBytes(_text));

        public void Load(Stream input, int version)
        {
            using var reader = new StreamReader(input);
            _text = reader.ReadToEnd();
        }
    }
}
