using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Tooling;

namespace Wetware.Bench.Queue;

/// <summary>
/// Time and memory of one replica whose indexes outgrow its cache. It has the files and snapshots of a node, but no Raft. After a restart,
/// it must have the same digest (the hash of its state), and must still hold a sample of the keys and dedupe keys that it was given.
/// </summary>
internal static class IndexBench
{
    private const int Batch = 1_000;
    private static readonly QueueId s_queue = new(1);

    public static Command Command()
    {
        var count = new CountOption("--count", 10_000_000, "Entries of each index.", Batch);
        var command = new Command("index", "Time and memory for messages, dedupe keys and keys whose index is on disk.") { count };
        command.SetAction(parsed =>
        {
            Console.WriteLine("| entries | processor, each | heap | files | snapshot | start |\n| --- | --- | --- | --- | --- | --- |");
            var entries = parsed.GetValue(count) / Batch * Batch;
            Run("empty messages", entries, default, static _ => QueueOperation.Enqueue(s_queue, default));
            Run("dedupe keys", entries, new(Dedupe: true), static i => QueueOperation.Enqueue(s_queue, Name(i), Array.Empty<byte>()));
            Run("keys with 64 bytes, in 1,000 ranges", entries, default, static i => QueueOperation.Put(Name(i), new byte[64]));
        });
        return command;
    }

    private static byte[] Name(int number) =>
        System.Text.Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"shop{number % 1000}/order/{number:D10}"));

    private static void Run(string what, int count, QueueOptions options, Func<int, QueueOperation> add)
    {
        using var folder = new TemporaryFolder();
        var path = folder.Take();
        var (digest, figures) = Fill(path, count, options, add);
        var clock = Stopwatch.StartNew();
        using var replica = new DiskReplica(path);
        var seconds = clock.Elapsed.TotalSeconds;
        Invariant.Check(replica.Machine.Digest == digest);
        var keys = replica.Machine.KeyCount;
        var again = replica.Do(QueueCommand.Transact([.. Enumerable.Range(0, Batch).Select(i => add(i * (count / Batch)))]));
        Invariant.Check(
            replica.Machine.KeyCount == keys && again.Outcomes.All(one => options.Dedupe == (one.Outcome == OperationOutcome.Duplicate))
        );
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {count:N0} {what} | {figures} | {seconds:0.0} s |"));
    }

    private static (ulong Digest, string Figures) Fill(string path, int count, QueueOptions options, Func<int, QueueOperation> add)
    {
        var (heap, processor) = (GC.GetTotalMemory(forceFullCollection: true), Environment.CpuUsage.TotalTime);
        using var replica = new DiskReplica(path);
        replica.Do(QueueCommand.CreateQueue("q", options));
        for (var first = 0; first < count; first += Batch)
        {
            replica.Do(QueueCommand.Transact([.. Enumerable.Range(first, Batch).Select(add)]));
            _ = options.Dedupe ? replica.Do(QueueCommand.Purge(s_queue, ulong.MaxValue)) : null;
        }

        var each = (Environment.CpuUsage.TotalTime - processor).TotalMicroseconds / count;
        heap = GC.GetTotalMemory(forceFullCollection: true) - heap;
        var clock = Stopwatch.StartNew();
        replica.Store();
        var seconds = clock.Elapsed.TotalSeconds;
        var files = new DirectoryInfo(path)
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Sum(static file => file.Exists ? file.Length : 0);
        return (
            replica.Machine.Digest,
            string.Create(CultureInfo.InvariantCulture, $"{each:0.0} us | {heap / 1e6:0} MB | {files / 1e6:0} MB | {seconds:0.0} s")
        );
    }
}
