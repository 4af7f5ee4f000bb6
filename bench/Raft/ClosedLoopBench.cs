using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Measuring.Loops;
using Wetware.Protocol;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Bench.Raft;

/// <summary>
/// Runs three nodes in one process, connected by memory. Each client proposes 16 bytes, waits for the outcome, and proposes again. Measured
/// without a disk, and with every entry synced on a majority before its client is answered, next to raw syncs of the same disk. Fails if a
/// proposal is not committed.
/// </summary>
internal static class ClosedLoopBench
{
    // The size of a log batch with one entry: a sector for the record, and one for the frame, which repeats the record's header.
    private const int RawBytes = 8192;
    private const int RawFileBytes = 16 << 20;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);
    private static readonly int[] s_memory = [1, 64, 1024, 4096];
    private static readonly int[] s_synced = [1, 64, 256, 1024, 4096];

    public static async Task<bool> RunAsync(bool isSmoke)
    {
        var budget = TimeSpan.FromSeconds(isSmoke ? 0.2 : 2);
        Console.WriteLine($"\nthree nodes of the host's loop in one process, 16-byte commands, closed loop, {budget.TotalSeconds} s each");
        Console.WriteLine(MachineSpeed.Legend);
        Console.WriteLine("| log | clients | op/s | p50 us | p99 us | units/op |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- |");
        var isRight = true;
        foreach (var clients in s_memory.Take(isSmoke ? 1 : int.MaxValue))
        {
            isRight &= await MeasureAsync(folder: null, clients, budget).ConfigureAwait(false);
        }

        var folder = Directory.CreateTempSubdirectory("ww-bench-raft-").FullName;
        try
        {
            foreach (var clients in s_synced.Take(isSmoke ? 1 : int.MaxValue))
            {
                isRight &= await MeasureAsync(Path.Combine(folder, clients.ToString(CultureInfo.InvariantCulture)), clients, budget)
                    .ConfigureAwait(false);
            }

            Console.WriteLine(RawDisk(folder, budget));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        return isRight;
    }

    private static async Task<bool> MeasureAsync(string? folder, int clients, TimeSpan budget)
    {
        NodeId[] voters = [new(1), new(2), new(3)];
        var members = new LoopMember[voters.Length];
        for (var i = 0; i < members.Length; i++)
        {
            members[i] = new LoopMember(
                voters[i],
                voters,
                folder is null ? null : Directory.CreateDirectory(Path.Combine(folder, $"{i}")).FullName,
                id => members[id.Value - 1]
            );
        }

        try
        {
            Array.ForEach(members, member => member.Start());
            var leader = await LeaderAsync(members).ConfigureAwait(false);
            using var warmUp = await DriveAsync(leader, clients, budget / 2).ConfigureAwait(false);
            var clock = Stopwatch.StartNew();
            using var latencies = await DriveAsync(leader, clients, budget).ConfigureAwait(false);
            var rate = latencies.Count / clock.Elapsed.TotalSeconds;
            var latency = latencies.Summarize();
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {(folder is null ? "memory" : "synced")} | {clients} | {rate:0} | {1000 * latency.P50:0} | {1000 * latency.P99:0} | "
                        + $"{1e9 / rate / MachineSpeed.MeasureUnit():0} |"
                )
            );
            return latencies.Count > 0;
        }
        finally
        {
            Array.ForEach(members, member => member.Dispose());
        }
    }

    private static async Task<LoopMember> LeaderAsync(LoopMember[] members)
    {
        while (true)
        {
            var changed = Array.ConvertAll(members, member => member.RaftGroup.Changed);
            if (Array.Find(members, member => member.RaftGroup.Status.IsLeader) is { } leader)
            {
                return leader;
            }

            await Task.WhenAny(changed).WaitAsync(s_timeout).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the clients for the given time, and returns the duration of each proposal in <c>Stopwatch</c> ticks.</summary>
    /// <exception cref="InvalidOperationException">A proposal was not committed.</exception>
    private static async Task<LatencyHistogram> DriveAsync(LoopMember leader, int clients, TimeSpan budget)
    {
        var end = Stopwatch.GetTimestamp() + (long)(budget.TotalSeconds * Stopwatch.Frequency);
        var latencies = new LatencyHistogram();
        await Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(() => ClientAsync(leader, client, latencies, end))))
            .ConfigureAwait(false);
        return latencies;
    }

    private static async Task ClientAsync(LoopMember leader, int client, LatencyHistogram latencies, long end)
    {
        var payload = new byte[16];
        BitConverter.TryWriteBytes(payload, client);
        for (var start = Stopwatch.GetTimestamp(); start < end; )
        {
            var outcome = await leader.Loop.ProposeAsync(LoopMember.Group, payload, s_timeout).ConfigureAwait(false);
            if (outcome.Kind != OutcomeKind.Committed)
            {
                throw new InvalidOperationException($"a proposal was not committed: {outcome}");
            }

            var now = Stopwatch.GetTimestamp();
            latencies.Add(now - start);
            start = now;
        }
    }

    /// <summary>
    /// Measures durable writes of a log batch's size on the raw disk: by one thread, and by three at the same time with a file each,
    /// because the logs of the three nodes share the disk.
    /// </summary>
    private static string RawDisk(string folder, TimeSpan budget)
    {
        var files = Enumerable.Range(0, 3).Select(i => MakeRaw(new DiskFileSystem(folder), $"raw{i}")).ToArray();
        try
        {
            var alone = RawSyncs(files[0], budget);
            var shared = Task.WhenAll(
                    files.Select(file => Task.Factory.StartNew(() => RawSyncs(file, budget), TaskCreationOptions.LongRunning))
                )
                .GetAwaiter()
                .GetResult();
            static double Micros(List<long> took) => took.Order().ElementAt(took.Count / 2) * 1e6 / Stopwatch.Frequency;
            return string.Create(
                CultureInfo.InvariantCulture,
                $"raw disk: {alone.Count / budget.TotalSeconds:0} durable writes of {RawBytes >> 10} KiB per second by one "
                    + $"thread, p50 {Micros(alone):0} us; by each of three with a file of its own "
                    + $"{shared.Average(each => each.Count) / budget.TotalSeconds:0}, p50 "
                    + $"{Micros([.. shared.SelectMany(each => each)]):0} us"
            );
        }
        finally
        {
            Array.ForEach(files, file => file.Dispose());
        }
    }

    private static IFile MakeRaw(DiskFileSystem folder, string name)
    {
        var file = folder.Create(name, RawFileBytes);
        file.WriteAt(new byte[RawFileBytes], 0);
        file.Sync();
        return file;
    }

    private static List<long> RawSyncs(IFile file, TimeSpan budget)
    {
        var memory = GC.AllocateArray<byte>(2 * RawBytes, pinned: true);
        var block = memory.AsSpan((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0) & (RawBytes - 1)), RawBytes);
        Random.Shared.NextBytes(block);
        var took = new List<long>();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < budget; )
        {
            var start = Stopwatch.GetTimestamp();
            file.WriteDurably(block, took.Count * RawBytes % RawFileBytes);
            took.Add(Stopwatch.GetTimestamp() - start);
        }

        return took;
    }
}
