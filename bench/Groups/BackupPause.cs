using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;
using Wetware.Client;

namespace Wetware.Bench.Groups;

/// <summary>
/// How long a backup makes writes wait. The latency of the slowest write, while a backup is opened and read, is an upper bound for the
/// pause that the backup causes. An equally long run without a backup shows the slowest write under the load alone.
/// </summary>
internal static class BackupPause
{
    private const int Groups = 16;
    private const int Clients = 4;
    private const int InFlight = 16;

    public static async Task<bool> RunAsync(bool isSmoke)
    {
        using var folder = new TemporaryFolder();
        await using var broker = await new WwBroker(folder, WwBuild.Own).StartAsync(default);
        await broker.GrowAsync(Groups, default);
        broker.Partitions = Groups;
        await using var clients = new Resources();
        List<IPublisher> publishers = [];
        for (var i = 0; i < Clients; i++)
        {
            publishers.Add(clients.Add(await broker.ConnectAsync(i, CancellationToken.None)));
        }

        await using var admin = await WetwareClient.ConnectAsync(broker.Addresses, WetwareClientOptions.Default);
        var callers = new Load(Clients, InFlight, 256).Callers([.. publishers]);
        await MeasureAsync(callers, () => Task.Delay(isSmoke ? 0 : 10_000));
        Console.WriteLine($"| backup of {Groups} groups | takes | writes/s | slowest write | the same without a backup |");
        Console.WriteLine("| --- | --- | --- | --- | --- |");
        for (var round = 0; round < (isSmoke ? 1 : 5); round++)
        {
            var bytes = 0L;
            var during = await MeasureAsync(callers, async () => bytes = await BackUpAsync(admin.Session));
            var without = await MeasureAsync(callers, () => Task.Delay(during.Time));
            Console.WriteLine(
                $"| {bytes >> 20} MB | {during.Time.TotalSeconds:0.0} s | {during.Writes / during.Time.TotalSeconds:N0} "
                    + $"| {during.Slowest.TotalMilliseconds:0} ms | {without.Slowest.TotalMilliseconds:0} ms |"
            );
        }

        return true;
    }

    private static async Task<long> BackUpAsync(WetwareSession session)
    {
        using var backup = await session.OpenBackupAsync();
        if (backup.Warnings.Count > 0)
        {
            throw new InvalidDataException(backup.Warnings[0]);
        }

        for (var read = 0L; read < backup.Bytes; )
        {
            read += (await backup.ReadAsync(read, 1 << 20)).Length;
        }

        await backup.FinishAsync();
        return backup.Bytes;
    }

    private static async Task<(TimeSpan Time, long Writes, TimeSpan Slowest)> MeasureAsync(Func<ValueTask>[] callers, Func<Task> work)
    {
        var started = Stopwatch.GetTimestamp();
        var working = work();
        var results = await Task.WhenAll(callers.Select(CallAsync));
        await working;
        return (Stopwatch.GetElapsedTime(started), results.Sum(static one => one.Writes), results.Max(static one => one.Slowest));

        async Task<(long Writes, TimeSpan Slowest)> CallAsync(Func<ValueTask> call)
        {
            var writes = 0L;
            var slowest = TimeSpan.Zero;
            for (; !working.IsCompleted; writes++)
            {
                var began = Stopwatch.GetTimestamp();
                await call();
                var taken = Stopwatch.GetElapsedTime(began);
                slowest = taken > slowest ? taken : slowest;
            }

            return (writes, slowest);
        }
    }
}
