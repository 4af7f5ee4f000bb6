using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Client;
using Wetware.Measuring.Loops;
using Wetware.Protocol.Queues;

namespace Wetware.Bench.Wide;

/// <summary>Three nodes, a client of their leader, and the ways to measure a case on them.</summary>
/// <param name="nodes">The nodes.</param>
/// <param name="session">The client's session.</param>
/// <param name="time">How long a case runs that has no fixed number of items.</param>
/// <param name="divisor">Divides each fixed number of items.</param>
/// <param name="stop">Interrupts the benchmark.</param>
internal sealed class WideLab(WwBroker nodes, WetwareSession session, TimeSpan time, int divisor, CancellationToken stop)
{
    private long _serial;

    public byte[] Small { get; } = [.. Enumerable.Repeat((byte)'x', 100)];

    public byte[] Large { get; } = [.. Enumerable.Repeat((byte)'x', 1 << 20)];

    public WwBroker Nodes => nodes;

    public WetwareSession Session => session;

    public CancellationToken Stop => stop;

    public static void Require(bool holds, string what)
    {
        if (!holds)
        {
            throw new InvalidDataException($"a check has failed: {what}");
        }
    }

    /// <summary>The number of items for this run, given that for a full one.</summary>
    public int Scaled(int items) => Math.Max(2, items / divisor);

    /// <summary>Returns a name that no case has used.</summary>
    public string NewName() => $"n{Interlocked.Increment(ref _serial)}";

    /// <summary>Measures work that returns its number of items.</summary>
    public async Task<WideResult> TimeAsync(Func<Task<long>> work)
    {
        await nodes.Servers.SettleAsync(time, stop);
        var before = await CountEntriesAsync();
        var round = await nodes.Servers.MeasureAsync(async () =>
        {
            var started = Stopwatch.GetTimestamp();
            var items = await work().WaitAsync(TimeSpan.FromMinutes(5), stop);
            return new(items, Stopwatch.GetElapsedTime(started), default);
        });
        return new(round, await CountEntriesAsync() - before);
    }

    /// <summary>Measures work on a number of items.</summary>
    public Task<WideResult> TimeAsync(long items, Func<Task> work) =>
        TimeAsync(async () =>
        {
            await work();
            return items;
        });

    /// <summary>Measures a closed loop. Each call gets the next number from 0 on, and moves some items.</summary>
    public Task<WideResult> LoopAsync(int callers, Func<long, ValueTask> call, int items = 1)
    {
        var next = -1L;
        var all = Enumerable.Repeat(() => call(Interlocked.Increment(ref next)), callers);
        return TimeAsync(async () => items * (await ClosedLoop.RunAsync(all, time, stop)).Operations);
    }

    /// <summary>Makes a call for each number below a count, some at a time.</summary>
    public Task RepeatAsync(int count, int callers, Func<long, ValueTask> call)
    {
        var next = -1L;
        return Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(CallAsync, stop)));

        async Task CallAsync()
        {
            for (long number; (number = Interlocked.Increment(ref next)) < count; )
            {
                await call(number);
            }
        }
    }

    /// <summary>Runs a case on a new queue.</summary>
    public async Task<WideResult> WithQueueAsync(QueueOptions options, Func<MessageQueue, Task<WideResult>> run)
    {
        var queue = await session.Queues.OpenAsync(NewName(), options, stop);
        var result = await run(queue);
        await session.Queues.DeleteAsync(queue.Name, stop);
        return result;
    }

    /// <summary>Measures a closed loop of calls that publish to a new queue, and checks that it has accepted their messages.</summary>
    public Task<WideResult> PublishAsync(QueueOptions options, int callers, Func<MessageQueue, long, ValueTask> call, int items = 1) =>
        WithQueueAsync(options, async queue =>
        {
            var result = await LoopAsync(callers, number => call(queue, number), items);
            Require((await queue.StatsAsync(stop)).Accepted == (ulong)result.Round.Operations, "the queue has each message once");
            return result;
        });

    /// <summary>Measures work that takes each message of a backlog, and checks that it leaves none to deliver, unless it only reads.</summary>
    public Task<WideResult> DrainAsync(Backlog backlog, Func<MessageQueue, int, Task> drain, bool onlyReads = false) =>
        WithQueueAsync(backlog.Options, async queue =>
        {
            var count = Scaled(backlog.Count);
            var payload = backlog.IsLarge ? Large : Small;
            await RepeatAsync(count, backlog.IsLarge ? 4 : 1_024, async number =>
                await queue.PublishPooledAsync(payload.AsMemory(), backlog.With?.Invoke(number) ?? default, stop)
            );
            var result = await TimeAsync(count, () => drain(queue, count));
            var stats = await queue.StatsAsync(stop);
            Require(stats.Acked + stats.Dead + stats.Dropped == (onlyReads ? 0 : (ulong)count), "each message has ended");
            return result;
        });

    /// <summary>Stores small values under a new prefix, followed by each number below a count. Returns the prefix.</summary>
    public async Task<string> PutKeysAsync(int count)
    {
        var prefix = NewName() + "/";
        await RepeatAsync(count, 256, async number => await session.Keys.PutAsync(prefix + number, Small.AsMemory(), default, stop));
        return prefix;
    }

    private async Task<ulong> CountEntriesAsync() => (await session.Members.ListAsync(stop)).Max(static member => member.Match.Value);

    /// <summary>The messages that wait in a queue when a case starts.</summary>
    public sealed record Backlog(int Count, Func<long, PublishOptions>? With = null)
    {
        public QueueOptions Options { get; init; }

        public bool IsLarge { get; init; }
    }
}
