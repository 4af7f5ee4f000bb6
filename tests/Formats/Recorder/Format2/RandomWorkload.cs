using System.Buffers;
using System.Reflection;
using Wetware.Host.Client;
using Wetware.Host.Consensus;
using Wetware.Queue;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>Gives commands of every kind, also repeated, late and invalid ones. It chooses their sessions and times.</summary>
internal sealed class RandomWorkload(QueueClient client, int seed)
{
    /// <summary>Timers of this length are still running when the recording ends.</summary>
    private const uint Day = 86_400_000;

    private readonly Random _random = new(seed);
    private readonly List<TopicId> _topics = [];
    private readonly List<(TopicId Topic, LeaseToken Token)> _leases = [];
    private readonly List<byte[]> _sent = [];
    private ulong _time;
    private ulong _session;
    private ulong _sequence;

    public async Task RunAsync(string prefix, int commands)
    {
        _time = Math.Max(_time, (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        _session = (await ProposeAsync(Encode(QueueCommand.OpenSession, 0, 0))).Session;
        TopicOptions[] kinds = [new(AttemptsMax: 2), new(Dedupe: true, AcceptedMax: 12), new(AttemptsMax: 1, MessagesMax: 6)];
        foreach (var (i, options) in kinds.Index())
        {
            _topics.Add((await ExecuteAsync(QueueCommand.CreateTopic($"{prefix}/{i}", options))).Topic);
        }

        await ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(_topics[^3], new byte[256 << 10])));
        await ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(_topics[^3], new byte[(256 << 10) + 1])));
        await ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(_topics[^2], Utf8("known"), Utf8("first"))));
        await ExecuteAsync(QueueCommand.CreateTopic($"{prefix}/0", default));
        await ProposeAsync(Utf8("not a command"));
        for (var i = 0; i < commands; i++)
        {
            _time += (ulong)_random.Next(4);
            await StepAsync();
        }

        // The last commands leave each state behind. No short timer remains after them.
        var last = (await ExecuteAsync(QueueCommand.CreateTopic($"{prefix}/states", new(AttemptsMax: 1)))).Topic;
        await ExecuteAsync(
            QueueCommand.Transact([.. new uint[] { 0, 0, 0, Day }.Select(delay => QueueOperation.Enqueue(last, Utf8(prefix), delay))])
        );
        await ExecuteAsync(QueueCommand.Lease(last, 1, 1));
        await ExecuteAsync(QueueCommand.Lease(last, 1, Day));
        _time += 100;
        await ExecuteAsync(QueueCommand.CloseSession);
        await ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(last, Utf8("without a session"))));
    }

    public Task<Outcome> SendAsync(byte[] command) =>
        (Task<Outcome>)
            typeof(QueueClient)
                .GetMethod("ProposeAsync", BindingFlags.Instance | BindingFlags.NonPublic)!
                .Invoke(client, [(ReadOnlyMemory<byte>)command, CancellationToken.None])!;

    public byte[] Encode(QueueCommand command, ulong session, ulong sequence)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, _time, session, sequence, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    private async Task StepAsync()
    {
        var topic = _topics[_random.Next(_topics.Count)];
        switch (_random.Next(10))
        {
            case < 2:
                var reply = await ExecuteAsync(QueueCommand.Lease(topic, _random.Next(4), Math.Max(1, Duration()), _random.Next(2) * 20));
                _leases.AddRange(reply.Messages.Select(message => (topic, message.Token)));
                break;
            case 2:
                await ProposeAsync(_sent[^_random.Next(1, Math.Min(_sent.Count, 24))]);
                break;
            default:
                await ExecuteAsync(QueueCommand.Transact([.. Enumerable.Range(0, _random.Next(1, 3)).Select(_ => Operation(topic))]));
                break;
        }
    }

    private QueueOperation Operation(TopicId topic)
    {
        var (leased, token) = _leases.Count > 0 ? _leases[^_random.Next(1, Math.Min(_leases.Count, 4) + 1)] : default;
        var payload = Utf8($"message {_random.Next(1000)}");
        return _random.Next(12) switch
        {
            0 => QueueOperation.Ack(leased, token),
            1 or 2 => QueueOperation.Nack(leased, token, Duration(), givesBack: _random.Next(3) == 0),
            3 => QueueOperation.Extend(leased, token, Duration()),
            4 => QueueOperation.Revive(leased, token.Offset),
            5 => QueueOperation.Drop(leased, token.Offset),
            _ when _topics.IndexOf(topic) % 3 == 1 != (_random.Next(20) == 0) => QueueOperation.Enqueue(
                topic,
                Utf8($"{_random.Next(20)}"),
                payload
            ),
            _ => QueueOperation.Enqueue(topic, payload, Duration()),
        };
    }

    private uint Duration() => _random.GetItems<uint>([0, 0, 0, 5, 30, 30, Day], 1)[0];

    private Task<QueueReply> ExecuteAsync(QueueCommand command)
    {
        _sent.Add(Encode(command, _session, ++_sequence));
        return ProposeAsync(_sent[^1]);
    }

    private async Task<QueueReply> ProposeAsync(byte[] command) =>
        await SendAsync(command) is { Kind: OutcomeKind.Committed } outcome
            ? QueueCodec.DecodeReply(outcome.Reply)
            : throw new InvalidOperationException("a command was not committed; record again");
}
