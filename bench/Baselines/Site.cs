using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;

namespace Wetware.Bench.Baselines;

/// <summary>
/// The nodes of one build, on which a benchmark runs. They hold a backlog: idle messages in a queue that the benchmark does not use.
/// </summary>
internal sealed class Site(WwBuild build, int backlog) : IAsyncDisposable
{
    private const string Queue = "idle";
    private const int MessageBytes = 256;
    private const int BatchMessages = 1_000;
    private const int BatchesInFlight = 4;
    private static readonly TimeSpan s_settleTimeMax = TimeSpan.FromMinutes(1);

    private TemporaryFolder? _folder;
    private WwBroker? _nodes;

    public WwBuild Build => build;

    public int Backlog => backlog;

    /// <summary>Owns the current nodes and their clients.</summary>
    public Resources Owner { get; } = new();

    public static string Describe(string load, int backlog) => backlog > 0 ? $"{load}, beside {backlog:N0} idle messages" : load;

    public string Describe(string load) => Describe(load, backlog);

    /// <summary>Starts three nodes in place of any earlier ones, and publishes the backlog.</summary>
    /// <param name="founder">
    /// Starts the first node on a given data folder; null to use <c>ww start</c>. See <see cref="WwBroker.Founder"/>.
    /// </param>
    /// <param name="stop">Ends the attempt.</param>
    public async Task<WwBroker> StartAsync(Func<string, Child>? founder, CancellationToken stop)
    {
        await DisposeAsync();
        _folder = new();
        _nodes = Owner.Add(await new WwBroker(_folder, build) { Founder = founder }.StartAsync(stop));
        if (backlog > 0)
        {
            await FillAsync(_nodes, stop);
        }

        return _nodes;
    }

    /// <summary>
    /// Kills and restarts a follower. Returns the time from the restart until the follower is ready and a client has counted the backlog
    /// through it.
    /// </summary>
    public async Task<TimeSpan> RestartAsync(CancellationToken stop)
    {
        var nodes = _nodes ?? throw new InvalidOperationException("the site has no nodes");
        var follower = await nodes.KillFollowerAsync(stop);
        var clock = Stopwatch.StartNew();
        await nodes.RestartAsync(follower, stop);
        await using var client = await nodes.ConnectAsync(follower, Queue, stop);
        var stored = await client.CountAsync().WaitAsync(stop);
        var time = clock.Elapsed;
        await nodes.Servers.SettleAsync(s_settleTimeMax, stop);
        return stored == backlog ? time : throw new InvalidDataException($"{nodes.Name} has {stored} idle messages instead of {backlog}");
    }

    public async ValueTask DisposeAsync()
    {
        await Owner.DisposeAsync();
        _folder?.Dispose();
        _folder = null;
        _nodes = null;
    }

    private async Task FillAsync(WwBroker nodes, CancellationToken stop)
    {
        await Console.Error.WriteLineAsync($"{nodes.Name}: publishing {backlog:N0} idle messages", CancellationToken.None);
        await using var client = await nodes.ConnectAsync(0, Queue, stop);
        ReadOnlyMemory<byte> payload = RandomNumberGenerator.GetBytes(MessageBytes);
        await Parallel.ForEachAsync(
            Enumerable.Repeat(payload, backlog).Chunk(BatchMessages),
            new ParallelOptions { MaxDegreeOfParallelism = BatchesInFlight, CancellationToken = stop },
            (batch, _) => new(client.PublishBatchAsync(batch))
        );
        await Load.CheckAsync(nodes, client, backlog, stop);
        await nodes.Servers.SettleAsync(s_settleTimeMax, stop);
    }
}
