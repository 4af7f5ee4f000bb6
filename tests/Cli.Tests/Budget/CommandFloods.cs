using System.Text;
using Wetware.Client;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Budget;

/// <summary>Each kind of command and each service, at its largest sizes and counts.</summary>
internal static class CommandFloods
{
    private const uint Day = (uint)QueueLimits.DelayMillisecondsMax;

    private static readonly byte[] s_largest = new byte[QueueLimits.PayloadBytesMax];

    public static IReadOnlyDictionary<string, Func<Flood, Task>> All { get; } =
        new Dictionary<string, Func<Flood, Task>>(StringComparer.Ordinal)
        {
            ["large messages"] = LargeMessagesAsync,
            ["timed messages"] = TimedMessagesAsync,
            ["large copies"] = static flood => CopiesAsync(flood, count: 1, QueueLimits.PayloadBytesMax),
            ["many copies"] = static flood => CopiesAsync(flood, QueueLimits.OperationsMax, bytes: 1),
            ["dead letters"] = DeadLettersAsync,
            ["large dead letters"] = LargeDeadLettersAsync,
            ["an index beyond the heap"] = static async flood => await FillAsync(flood, await flood.CreateAsync("long"), 12_000_000),
            ["pending retries"] = static flood => BacklogAsync(flood, fails: true),
            ["held leases"] = static flood => BacklogAsync(flood, fails: false),
            ["small values"] = static flood => KeysAsync(flood, QueueLimits.SmallValueBytesMax, count: 4_096),
            ["large values"] = static flood => KeysAsync(flood, QueueLimits.ValueBytesMax, count: 32),
            ["dedupe keys"] = DedupeKeysAsync,
            ["replies"] = RepliesAsync,
            ["queues"] = QueuesAsync,
            ["services"] = ServicesAsync,
        };

    private static CancellationToken Limit => Flood.Limit;

    private static async Task LargeMessagesAsync(Flood flood)
    {
        var queue = await flood.CreateAsync("large");
        await flood.RepeatAsync(8, 200, (session, _) =>
            flood.DoAsync([QueueOperation.Enqueue(queue, s_largest.AsMemory(0, flood.UpTo(s_largest.Length)))], session)
        );
        await flood.RepeatAsync(16, 64, (session, step) =>
            session.Queues.Commands.QueryAsync(QueueQuery.Scan(queue, (ulong)step, QueueLimits.ScanCountMax), Limit)
        );
    }

    private static async Task TimedMessagesAsync(Flood flood)
    {
        var queue = await flood.CreateAsync("timed");
        await flood.DoAsync([QueueOperation.ExpectOffset(queue, 0), QueueOperation.Enqueue(queue, default, Day)]);
        await flood.DoAsync([QueueOperation.Drop(queue, 0) with { Cancels = true }]);
        await flood.RepeatAsync(8, 1_000, (session, step) =>
            flood.DoAsync(Timed(queue, step, flood.UpTo(QueueLimits.OperationsMax), 0), session)
        );
    }

    private static async Task CopiesAsync(Flood flood, int count, int bytes)
    {
        var source = await flood.CreateAsync("source");
        await flood.DoAsync(Timed(source, 0, count, bytes));
        for (var i = 0; i < 2 * QueueLimits.ConsumersMax; i++)
        {
            var application = $"{i}".PadRight(QueueLimits.QueueNameBytesMax, '.');
            await flood.DoAsync(QueueCommand.Declare(source, DeclaredUse.Consumer) with { Application = application });
        }

        await flood.DoAsync(QueueCommand.Declare(source, DeclaredUse.NoConsumers));
        for (var i = 0; i < QueueLimits.SubscribersMax; i++)
        {
            await flood.DoAsync(QueueCommand.Subscribe(source, new Subscriber(flood.Name($"{i}"), await flood.CreateAsync($"{i}"))));
        }

        await flood.UntilRefusedAsync(() => flood.DoAsync(QueueCommand.PassOn(source)));
        await flood.RepeatAsync(8, 200, (session, step) =>
            flood.DoAsync(Timed(source, step, flood.UpTo(count), flood.UpTo(bytes)), session)
        );
    }

    /// <summary>Fails a backlog with the longest texts, each with a stack trace of its own. A failure is never refused.</summary>
    private static async Task DeadLettersAsync(Flood flood)
    {
        const int Rounds = 400;
        var letters = await flood.CreateAsync("letters");
        var name = "moved".PadRight(200, '.');
        var moved = await flood.CreateAsync(name, new() { DeadLetters = flood.Name("letters") });
        var kept = await flood.CreateAsync("kept", new(AttemptsMax: 1));
        await FillAsync(flood, moved, Rounds / 2 * QueueLimits.LeaseCountMax);
        await FillAsync(flood, kept, Rounds / 2 * QueueLimits.LeaseCountMax);
        var error = new string('e', QueueLimits.ErrorBytesMax);
        await flood.DoAsync([
            QueueOperation.Enqueue(letters, default),
            QueueOperation.MarkDead(letters, new(flood.Name(name), 0, 1, error, default)),
        ]);
        await flood.RepeatAsync(4, Rounds, async (session, step) =>
        {
            var queue = step % 2 == 0 ? moved : kept;
            var leased = await flood.DoAsync(QueueCommand.Lease(queue, QueueLimits.LeaseCountMax, Day), session);
            await flood.DoAsync(
                leased.Messages.Select(message =>
                    QueueOperation.Nack(queue, message.Token) with
                    {
                        IsFinal = true,
                        Error = error,
                        Stack = step <= 32 ? Padded($"{step} {message.Token.Offset}", QueueLimits.StackBytesMax) : default,
                    }
                ),
                session
            );
        });
        await flood.DoAsync(QueueCommand.Redrive(letters, moved, Offsets(QueueLimits.RedriveCountMax)));
        await flood.DoAsync([QueueOperation.Revive(kept, 0), QueueOperation.Drop(kept, 1)]);
        await flood.DoAsync(QueueCommand.DiscardAll(kept, Offsets(QueueLimits.RedriveCountMax)));
    }

    /// <summary>Fills the disk, and then moves all of it to a dead-letter queue, in commands that are tiny themselves.</summary>
    private static async Task LargeDeadLettersAsync(Flood flood)
    {
        await flood.CreateAsync("letters");
        var queue = await flood.CreateAsync("source", new(AttemptsMax: 1) { DeadLetters = flood.Name("letters") });
        var payload = s_largest.AsMemory(0, flood.UpTo(QueueLimits.InlineBytesMax));
        await flood.RepeatAsync(4, 1_000, (session, _) =>
            flood.DoAsync(Enumerable.Repeat(QueueOperation.Enqueue(queue, payload), 8), session)
        );
        List<LeaseToken> held = [];
        while (await flood.DoAsync(QueueCommand.Lease(queue, QueueLimits.LeaseCountMax, Day)) is { Messages.Count: > 0 } leased)
        {
            held.AddRange(leased.Messages.Select(static message => message.Token));
        }

        // Consumers send the commands of a refused batch again in smaller ones.
        await flood.UntilRefusedAsync(() => flood.DoAsync(held.Select(token => QueueOperation.Nack(queue, token))));
        var left = (await flood.Session.Queues.Commands.QueryAsync(QueueQuery.Stats(queue), Limit)).Stats.Leased;
        foreach (var tokens in held.Take((int)left).Chunk(flood.UpTo(64)))
        {
            await flood.DoAsync(tokens.Select(token => QueueOperation.Nack(queue, token)));
        }
    }

    /// <summary>Leases a backlog whose index is larger than the heap, and keeps each message leased or delayed.</summary>
    private static async Task BacklogAsync(Flood flood, bool fails)
    {
        const int Rounds = 4_000;
        var queue = await flood.CreateAsync("backlog");
        await FillAsync(flood, queue, Rounds * QueueLimits.LeaseCountMax);
        var first = (await flood.DoAsync(QueueCommand.Lease(queue, 3, Day))).Messages;
        await flood.DoAsync(
            first.Select((message, i) => i == 0 ? QueueOperation.Ack(queue, message.Token) : QueueOperation.Nack(queue, message.Token, Day))
        );
        await flood.DoAsync(
            first
                .Skip(1)
                .Select((message, i) => QueueOperation.Revive(queue, message.Token.Offset) with { RetryAction = (RetryAction)(i + 1) })
        );
        var error = new string('e', flood.UpTo(QueueLimits.ErrorBytesMax));
        await flood.RepeatAsync(4, Rounds, async (session, _) =>
        {
            var leased = await flood.DoAsync(QueueCommand.Lease(queue, QueueLimits.LeaseCountMax, Day), session);
            await flood.DoAsync(
                leased.Messages.Select(message =>
                    fails
                        ? QueueOperation.Nack(queue, message.Token, Day) with
                        {
                            Error = error,
                        }
                        : QueueOperation.Extend(queue, message.Token, Day)
                ),
                session
            );
        });
    }

    private static async Task KeysAsync(Flood flood, int bytes, int count)
    {
        await flood.DoAsync([QueueOperation.Expect(Key(0, 0), 0)]);
        await flood.RepeatAsync(4, 1_000, (session, step) =>
            flood.DoAsync(
                Enumerable.Range(0, flood.UpTo(count)).Select(i => QueueOperation.Put(Key(step, i), s_largest.AsMemory(0, bytes), Day)),
                session
            )
        );
        await flood.RepeatAsync(16, 256, (session, _) => session.Queues.Commands.QueryAsync(QueueQuery.List(default, default), Limit));

        byte[] Key(int step, int i) => Padded(flood.Name($"{i}/{step}"), QueueLimits.KeyNameBytesMax);
    }

    private static async Task DedupeKeysAsync(Flood flood)
    {
        var queue = await flood.CreateAsync("dedupe", new(Dedupe: true, MessagesMax: 1_000) { DropsOldest = true });
        await flood.RepeatAsync(4, 1_000, (session, step) =>
            flood.DoAsync(
                Enumerable
                    .Range(0, QueueLimits.OperationsMax)
                    .Select(i => QueueOperation.Enqueue(queue, Padded($"{step}/{i}", 16), default(ReadOnlyMemory<byte>))),
                session
            )
        );
    }

    /// <summary>Each session keeps its latest replies, and these are the largest of commands that no alarm refuses.</summary>
    private static async Task RepliesAsync(Flood flood)
    {
        const int Sessions = 48;
        var deletes = Enumerable.Range(0, QueueLimits.OperationsMax).Select(static i => QueueOperation.Delete(Padded($"{i}", 8))).ToArray();
        await flood.DoAsync(QueueCommand.Tick);
        await flood.RepeatAsync(Sessions, Sessions * QueueLimits.SessionWindow, (session, _) => flood.DoAsync(deletes, session));
    }

    private static async Task QueuesAsync(Flood flood)
    {
        await flood.RepeatAsync(8, QueueLimits.QueuesMax, async (session, step) =>
        {
            var options = new QueueOptions { ConcurrencyMax = uint.MaxValue, RateMax = 1_000_000 };
            var queue = await flood.CreateAsync($"{step}".PadRight(200, '.'));
            await flood.DoAsync(QueueCommand.UpdateQueue(queue, default, options), session);
            await flood.DoAsync(Timed(queue, step, 2, 1_000), session);
            await flood.DoAsync(QueueCommand.Lease(queue, 1, Day), session);
            await flood.DoAsync(QueueCommand.Pause(queue, isPaused: true), session);
            if (step == 1)
            {
                await flood.DoAsync(QueueCommand.Purge(queue, ulong.MaxValue), session);
                await flood.DoAsync(QueueCommand.DeleteQueue(queue), session);
            }
        });
    }

    private static async Task ServicesAsync(Flood flood)
    {
        var value = s_largest.AsMemory(0, flood.UpTo(60_000));
        await flood.RepeatAsync(4, 5_000, (session, step) =>
            session.Anchors.StoreAsync($"/{flood.Node.Peer}/{flood.Name($"{step}")}", value, overwrite: true, Limit)
        );
        await flood.RepeatAsync(4, 5_000, async (session, step) =>
        {
            using var channel = await session.Channels.MakeAtAsync(
                $"/{flood.Node.Peer}/{flood.Name($"c{step}")}",
                items: 2,
                cancellationToken: Limit
            );
            await channel.SendAsync(value, Limit);
        });
        List<IDisposable> held = [];
        await flood.RepeatAsync(1, 300, async (session, _) =>
            held.Add(await session.Topics.SubscribeAsync(flood.Name("topic"), cancellationToken: Limit))
        );
        await flood.RepeatAsync(4, 40, (session, _) =>
            session.Topics.PublishAsync(flood.Name("topic"), value[..Math.Min(value.Length, 32 << 10)], Limit)
        );
        await flood.RepeatAsync(1, 2_000, async (session, step) =>
            held.Add(
                await session.Services.ProvideAsync(
                    ServiceLocation.AtAddresses(flood.Name($"{step}"), Multiaddr.Parse("/ip4/127.0.0.1/tcp/1")),
                    cancellationToken: Limit
                )
            )
        );
        await flood.RepeatAsync(8, 8, (session, step) =>
            session.Blobs.CacheAsync(new MemoryStream(Padded($"{step}", 4 << 20)), cancellationToken: Limit)
        );
        held.ForEach(static one => one.Dispose());
    }

    private static Task FillAsync(Flood flood, QueueId queue, int count)
    {
        var batch = Enumerable.Repeat(QueueOperation.Enqueue(queue, default), QueueLimits.OperationsMax).ToArray();
        return flood.RepeatAsync(2, count / batch.Length, (session, _) => flood.DoAsync(batch, session));
    }

    /// <summary>Messages with a time to live and a group of their own, whose index entries stay in memory.</summary>
    private static IEnumerable<QueueOperation> Timed(QueueId queue, int step, int count, int bytes) =>
        Enumerable
            .Range(1, count)
            .Select(i =>
                QueueOperation.Enqueue(queue, s_largest.AsMemory(0, bytes)) with
                {
                    TimeToLiveMilliseconds = Day,
                    Group = ((ulong)step << 32) + (ulong)i,
                }
            );

    private static ulong[] Offsets(int count) => [.. Enumerable.Range(0, count).Select(static i => (ulong)i)];

    private static byte[] Padded(string text, int bytes) => Encoding.ASCII.GetBytes(text.PadRight(bytes, '.'));
}
