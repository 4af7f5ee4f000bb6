using System.Buffers;
using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Bench.Start;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Tooling;

namespace Wetware.Bench.Queue;

/// <summary>
/// How long single commands block a <c>QueueMachine</c> with a node's files, while millions of messages or keys become due, are purged, or
/// move to another group.
/// </summary>
internal sealed class DueBench : IGroupRouter, IDisposable
{
    private const int Batch = 1024;
    private const uint Deadline = 100_000;

    private static readonly QueueId s_queue = new(1);

    private readonly TemporaryFolder _folder = new();
    private readonly DiskReplica[] _groups;
    private readonly List<double> _times = [];
    private readonly int _items;
    private ulong _now = 1;

    private DueBench(int items, int level)
    {
        (_items, _groups) = (items, [new(_folder.Take()), new(_folder.Take())]);
        Array.ForEach(_groups, group => group.Do(QueueCommand.RaiseLevel(level)));
    }

    public static Command Command()
    {
        var items = new CountOption("--items", 5_000_000, "The messages or keys.", min: Batch);
        var level = new CountOption("--level", ClusterLevel.Max, "The cluster level.", min: ClusterLevel.Min);
        var command = new Command("due", "The longest command while millions of items are due, purged or split off.") { items, level };
        command.SetAction(parsed => Run(parsed.GetValue(items), parsed.GetValue(level)));
        return command;
    }

    public TimeProvider Time => TimeProvider.System;

    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
    {
        var (machine, answer, start) = (_groups[request.Group.Value - 1].Machine, new ArrayBufferWriter<byte>(), Stopwatch.GetTimestamp());
        if (request.Kind == RequestKind.Command)
        {
            machine.Apply(machine.Applied.Next, _now, request.Bytes.Span, answer);
            _times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }
        else
        {
            machine.Query(request.Bytes.Span, answer);
        }

        return Task.FromResult(Outcome.Committed(default, answer.WrittenMemory));
    }

    public void Dispose()
    {
        Array.ForEach(_groups, static group => group.Dispose());
        _folder.Dispose();
    }

    private static int Run(int items, int level)
    {
        var delayed = QueueOperation.Enqueue(s_queue, new byte[8], Deadline);
        var plain = QueueOperation.Enqueue(s_queue, new byte[8]);
        (string Name, QueueOptions Options, Func<int, QueueOperation> Item, Func<DueBench, bool> Work)[] cases =
        [
            ("delays end", default, _ => delayed, static bench => bench.Tick().Ready == (ulong)bench._items),
            ("messages expire", default, _ => plain with { TimeToLiveMilliseconds = Deadline }, static bench => bench.Tick().Open == 0),
            ("leases end", default, _ => plain, static bench => bench.LeaseAll().Tick().Expired == (ulong)bench._items),
            ("retention", new() { RetentionMilliseconds = Deadline }, _ => plain, static bench => bench.Tick().Open == 0),
            ("keys expire", default, static i => Put(i, Deadline), static bench => bench.ExpireKeys()),
            (
                "keys expire in random order",
                default,
                static i => Put(i, 1 + ((uint)i * 2_654_435_761 % Deadline)),
                static bench => bench.ExpireKeys()
            ),
            ("purge of delayed messages", default, _ => delayed, static bench => bench.Purge()),
            ("split", default, i => i % 2 == 0 ? delayed : plain with { Group = (ulong)i % 1000 }, static bench => bench.Split()),
        ];
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {items:#,0} items, level {level} | commands | median ms | p99 ms | longest ms | all s |"
            )
        );
        Console.WriteLine("| --- | --- | --- | --- | --- | --- |");
        var isRight = true;
        foreach (var (name, options, item, work) in cases)
        {
            using var bench = new DueBench(items, level);
            bench.Do(QueueCommand.CreateQueue("q", options));
            foreach (var batch in Enumerable.Range(0, items).Select(item).Chunk(Batch))
            {
                bench.Do(QueueCommand.Transact(batch));
            }

            GC.Collect();
            bench._times.Clear();
            var (isDone, times) = (work(bench), bench._times.Order().ToArray());
            isRight &= isDone;
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {name} | {times.Length} | {times[times.Length / 2]:0.0} | {times[times.Length * 99 / 100]:0.0} | {times[^1]:0.0} | "
                        + $"{times.Sum() / 1000:0.0} |{(isDone ? "" : " WRONG RESULT")}"
                )
            );
        }

        return isRight ? 0 : 1;
    }

    private static QueueOperation Put(int number, ulong time) =>
        QueueOperation.Put(BitConverter.GetBytes(System.Buffers.Binary.BinaryPrimitives.ReverseEndianness(number)), new byte[8], time);

    private QueueReply Do(QueueCommand command) =>
        QueueCodec.DecodeReply(SendAsync(new(new(1), RequestKind.Command, GroupCalls.Encode(command)), default).Result.Reply);

    /// <summary>Passes the deadline, and sends ticks as the leader does.</summary>
    private QueueStats Tick()
    {
        for (_now += 2 * Deadline; _groups[0].Machine.NextDue > 0; )
        {
            Do(QueueCommand.Tick);
        }

        return _groups[0].Machine.Stats(s_queue)!.Value;
    }

    private bool ExpireKeys()
    {
        Tick();
        return _groups[0].Machine.KeyCount == 0;
    }

    private DueBench LeaseAll()
    {
        while (Do(QueueCommand.Lease(s_queue, Batch, Deadline)).Messages.Count > 0)
        {
            _times.Clear();
        }

        return this;
    }

    private bool Purge()
    {
        var purged = 0;
        while (Do(QueueCommand.Purge(s_queue, ulong.MaxValue)).Purged is > 0 and var count)
        {
            purged += count;
        }

        return purged == _items;
    }

    private bool Split()
    {
        Do(QueueCommand.Transact(new SplitPlan(new(1), new(2), [s_queue.Value]).Start()));
        var split = Splitter.RunAsync(this, static () => Task.CompletedTask, NullLogger.Instance, default);
        return split.IsCompletedSuccessfully && _groups[1].Machine.Stats(s_queue)?.Open == (ulong)_items;
    }
}
