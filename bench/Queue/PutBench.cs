using System.CommandLine;
using System.Text.Unicode;
using Wetware.Bench.Start;
using Wetware.Core;
using Wetware.Measuring.Reports;
using Wetware.Protocol.Queues;
using Wetware.Tooling;

namespace Wetware.Bench.Queue;

/// <summary>
/// The processor time of random puts and gets on one replica, against the number of its keys. It has the files of a node, but no Raft. The
/// times include the encoding of commands, and the threads that write files.
/// </summary>
internal static class PutBench
{
    private const int Batch = 128;
    private const int Steps = 10;
    private const int Gets = 20_000;

    public static Command Command()
    {
        var keys = new CountOption("--keys", 3_000_000, "The number of keys at the end.", min: Batch * Steps);
        var bytes = new CountOption("--bytes", 256, "The size of a value.");
        var command = new Command("puts", "Time of the key index for random puts and gets, as it outgrows its cache.") { keys, bytes };
        command.SetAction(parsed => Run(parsed.GetValue(keys) / (Batch * Steps) * Batch, new byte[parsed.GetValue(bytes)]));
        return command;
    }

    private static void Run(int stepKeys, byte[] value)
    {
        using var folder = new TemporaryFolder();
        using var replica = new DiskReplica(folder.Take());
        var names = Enumerable.Range(0, Batch).Select(static _ => new byte["user/0123456789abcdef".Length]).ToArray();
        var rows = new List<string[]>();
        var total = 0.0;
        for (var count = 0; count < stepKeys * Steps; count += stepKeys)
        {
            var each = Measure(stepKeys, () => Put(count));
            total += each;
            rows.Add([$"{count + stepKeys:N0}", Spread.Format(each, " us"), Spread.Format(GC.GetTotalMemory(false) / 1e6, " MB")]);
        }

        Invariant.Check(replica.Machine.KeyCount == stepKeys * Steps);
        rows.Add(["a put, over the whole run", Spread.Format(total / Steps, " us"), "-"]);
        rows.Add(["a snapshot at the end, for each key", Spread.Format(Measure(stepKeys * Steps, replica.Store), " us"), "-"]);
        rows.Add(["a get at the end", Spread.Format(Measure(Gets, Get), " us"), "-"]);
        Table.Print(["keys", "processor, each", "heap"], rows);
        Console.WriteLine($"digest: {replica.Machine.Digest:x16}");

        void Put(int start)
        {
            for (var first = start; first < start + stepKeys; first += Batch)
            {
                replica.Do(QueueCommand.Transact([.. names.Select((name, i) => QueueOperation.Put(Name(first + i, name), value))]));
            }
        }

        void Get()
        {
            var random = new Random(1);
            for (var i = 0; i < Gets; i++)
            {
                var answer = replica.Ask(QueueQuery.Get(Name(random.Next(stepKeys * Steps), names[0])));
                Invariant.Check(answer.Keys.Count == 1);
            }
        }
    }

    /// <summary>Returns this process's CPU time per operation, in microseconds.</summary>
    private static double Measure(int operations, Action run)
    {
        var before = Environment.CpuUsage.TotalTime;
        run();
        return (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / operations;
    }

    private static byte[] Name(int number, byte[] name)
    {
        Invariant.Check(Utf8.TryWrite(name, $"user/{Growth.RandomKeys.Scatter((ulong)number):x16}", out _));
        return name;
    }
}
