using System.Buffers;
using System.CommandLine;
using System.Diagnostics;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Tooling;

namespace Wetware.Bench.Queue;

/// <summary>How long capturing the queue state for a snapshot stops a <c>QueueMachine</c>, as the state grows to its limits.</summary>
internal static class CaptureBench
{
    private const int Batch = 1_000;
    private const int Runs = 21;

    public static Command Command() =>
        SmokeOption.Command("capture", "The pause for a snapshot, while the state grows to its limits.", Run);

    private static int Run(bool isSmoke)
    {
        // The payloads are tiny, so the chunks are small too: each holds about as many messages as a normal chunk of 1 KB payloads.
        using var machine = new QueueMachine(
            new(6 << 20, static () => new MemoryPayloadFiles()) { ChunkBytes = 24 << 10, CopiedBytesMax = 0 }
        );
        var (bytes, reply, count) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>(), 0);
        var enqueue = QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(new(1), new byte[8]), Batch)]);
        Apply(QueueCommand.CreateQueue("0", default));
        Console.WriteLine($"| state | capture, median of {Runs} |\n| --- | --- |");
        foreach (var messages in isSmoke ? [10_000] : new[] { 100_000, 10_000_000, 32_000_000 })
        {
            for (; count < messages; count += Batch)
            {
                Apply(enqueue);
            }

            Measure($"{messages:#,0} messages");
        }

        for (var i = 0; i < QueueLimits.SessionsMax; i++)
        {
            Apply(QueueCommand.OpenSession);
            Apply(QueueCommand.CreateQueue($"{i % QueueLimits.QueuesMax}", default));
            Apply(
                QueueCommand.Transact([
                    .. Enumerable.Range(0, isSmoke ? 1 : 250).Select(_ => QueueOperation.Put(BitConverter.GetBytes(count++), default)),
                ])
            );
        }

        Measure($"and {machine.KeyCount:#,0} keys, {QueueLimits.QueuesMax:#,0} queues, {QueueLimits.SessionsMax:#,0} command sessions");
        return machine.Stats(new(1))!.Value.Ready == (ulong)(count - machine.KeyCount) ? 0 : 1;

        void Apply(QueueCommand command)
        {
            bytes.ResetWrittenCount();
            reply.ResetWrittenCount();
            QueueCodec.Encode(command, 0, 0, bytes);
            machine.Apply(machine.Applied.Next, 1, bytes.WrittenSpan, reply);
        }

        void Measure(string state) =>
            Console.WriteLine($"| {state} | {Enumerable.Repeat(machine, Runs).Select(Time).Order().ElementAt(Runs / 2):0.000} ms |");
    }

    private static double Time(QueueMachine machine)
    {
        var start = Stopwatch.GetTimestamp();
        machine.Capture().Release();
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }
}
