using static System.FormattableString;
using static Wetware.Bench.Embedding.AllocationMeter;

namespace Wetware.Bench.Embedding;

/// <summary><c>bench embed calls</c>: the managed bytes of typed calls, appends and locks. A smoke run has only the single node.</summary>
internal static class CallBench
{
    private const int CallBytesMax = 64;
    private const int LockBytesMax = 1_000;

    /// <summary>Returns whether each kind of call stays within its allocation limit.</summary>
    public static async Task<bool> RunAsync(bool isSmoke, CancellationToken stop)
    {
        await using var host = await EmbeddedHost.StartAsync(stop, CallLoads.Machine);
        var loads = new CallLoads(host.Node.Session, await host.Node.Session.Queues.OpenLogAsync("log", cancellationToken: stop));
        await (await HostLoads.OpenAsync(host.Node.Session, stop)).FillKeyHistoryAsync(stop);
        var count = (isSmoke ? 48 : 256) * CallLoads.InFlight;
        Console.WriteLine("| 64 in flight | node | managed bytes per operation, whole process | limit |");
        Console.WriteLine("| --- | --- | --- | --- |");
        var isRight = true;
        await RowAsync("typed command", "single", count, loads.ExecuteAsync, CallBytesMax);
        await RowAsync("typed query", "single", count, loads.QueryAsync, CallBytesMax);
        await RowsOfFirstGroupAsync("single");
        if (!isSmoke)
        {
            await host.GrowAsync(stop);
            await RowsOfFirstGroupAsync("leader of three");
            await host.FollowAsync(stop);
            await RowsOfFirstGroupAsync("follower of three");
        }

        Console.WriteLine();
        return isRight;

        async Task RowsOfFirstGroupAsync(string role)
        {
            await RowAsync("log append", role, count, loads.AppendAsync, CallBytesMax);
            await RowAsync("free lock and its release", role, count / 4, loads.LockAsync, LockBytesMax);
        }

        async Task RowAsync(string name, string role, int calls, CountedLoad load, int limit)
        {
            var bytes = await MeasureRoundsAsync(calls, windows: 1, load, stop);
            Console.WriteLine(Invariant($"| {name} | {role} | {bytes:N0} | {limit:N0} |"));
            if (bytes > limit)
            {
                isRight = false;
                await Console.Error.WriteLineAsync(
                    Invariant($"bench: {role}: a {name} allocates {bytes:N1} B; the limit is {limit}"),
                    CancellationToken.None
                );
            }
        }
    }
}
