using System.Security.Cryptography;
using Wetware.Core.Multiformats;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// All nodes lose power at the moment at which a client sees an acknowledgement. The nodes run their production file code, down to the
/// flags with which it opens a file, so a missing sync loses something that was acknowledged.
/// </summary>
internal sealed class PowerDrills(Drill drill)
{
    private const int BatchBytes = 96_000;

    private readonly List<DataSet> _sets = [];
    private readonly List<(Cid Id, byte[] Content)> _blobs = [];

    /// <summary>Any eight consecutive seeds have each combination of the size of the cluster, the kind of disk, and what a disk loses.</summary>
    public static Task PowerCutsAsync(Drill drill) => new PowerDrills(drill).RunAsync();

    private async Task RunAsync()
    {
        var seed = drill.Cluster.Seed;
        drill.HasTrouble = true;
        drill.Options = drill.Options with { HasSmallChunks = true };
        drill.AddMachine();
        while (drill.Nodes.Count < (seed % 2 == 0 ? 1 : 3))
        {
            var disk = (await drill.AddAsync()).Host.Computer.Disk;
            disk.HasDirectWrites = seed / 2 % 2 == 0;
            disk.LosesAllUnsynced = seed / 4 % 2 == 0;
        }

        await drill.StartAsync(drill.Nodes.Count);
        _sets.Add(new("small", await drill.Session.Queues.OpenAsync("small"), itemBytes: 480));
        _sets.Add(new("large", await drill.Session.Queues.OpenAsync("large"), itemBytes: 48_000));
        _sets.Add(new("keys", queue: null, itemBytes: 480));
        _sets.Add(new("values", queue: null, itemBytes: 24_000));

        // A sync that takes much longer than a round trip is still running if it was acknowledged too early.
        drill.Nodes.ForEach(static node => node.Host.DiskLatency = TimeSpan.FromMilliseconds(10));
        Func<Task>[] steps = [CommandAsync, BurstAsync, SnapshotAsync, BlobAsync, RestartAsync, NewSegmentAsync, DuringSnapshotAsync];
        foreach (var step in steps.OrderBy(_ => drill.Random.Next()).ToList())
        {
            drill.Cluster.Log($"step: {step.Method.Name}");
            await step();
            await RecoverAsync();
        }

        drill.Nodes.ForEach(static node => node.Host.DiskLatency = TimeSpan.FromMilliseconds(1));
        await drill.SettleAsync(seconds: 60);
    }

    private async Task CommandAsync()
    {
        await drill.Traffic.SendAsync(drill.Session);
        CutPower();
    }

    /// <summary>The other writes are on their way, and are retried once the nodes are back.</summary>
    private async Task BurstAsync()
    {
        var writes = _sets.Select(set => set.TryAddAsync(drill.Session, BatchBytes)).ToList();
        await Task.WhenAny(writes);
        CutPower();
        await Expect.WithinAsync(60, Task.WhenAll(writes));
    }

    /// <summary>The entries before the snapshot may be deleted, so that only the snapshot and its parts have their data.</summary>
    private async Task SnapshotAsync()
    {
        await AddToAllAsync();
        await Task.WhenAll(drill.Nodes.Select(static node => node.SnapshotAsync()));
        await AddAsync(drill.Pick(_sets));
        CutPower();
    }

    private async Task DuringSnapshotAsync()
    {
        await AddToAllAsync();
        drill.Nodes.ForEach(static node => _ = Expect.FailureOfAsync(node.SnapshotAsync()));
        await Task.Delay(drill.Random.Between(1, 150));
        CutPower();
    }

    private async Task BlobAsync()
    {
        var content = RandomNumberGenerator.GetBytes(drill.Pick(100, 600_000));
        var id = await drill.Session.Blobs.CacheAsync(new MemoryStream(content));
        Expect.Equal(drill.Nodes.Count, await drill.Session.Blobs.PinAsync(id, drill.Nodes.Count));
        _blobs.Add((id, content));
        CutPower();
    }

    /// <summary>A killed process leaves writes in the system's cache. The next one reads them, and must not take them for durable.</summary>
    private async Task RestartAsync()
    {
        var write = drill.Pick(_sets).TryAddAsync(drill.Session, BatchBytes);
        await Task.Delay(drill.Random.Between(1, 12));
        drill.Nodes.ForEach(static node => node.Host.Kill());
        drill.Nodes.ForEach(static node => node.Host.Start());
        if (drill.Coin())
        {
            await Task.Delay(drill.Random.Between(1, 150));
            CutPower();
        }

        await Expect.WithinAsync(60, write);
        CutPower();
    }

    /// <summary>Writes until the log of a node has gone on in a new file.</summary>
    private async Task NewSegmentAsync()
    {
        var node = drill.Pick(drill.Nodes);
        var first = await NewestSegmentAsync(node);
        do
        {
            await AddAsync(_sets[1], 8 * BatchBytes);
        } while (await NewestSegmentAsync(node) == first);

        await AddAsync(drill.Pick(_sets));
        CutPower();
    }

    private static Task<ulong> NewestSegmentAsync(DrillNode node) =>
        node.Host.RunAsync(static own => own.Consensus.Loop.CallAsync(new(1), () => own.Consensus.StoredLog.Segments.Newest!.Number));

    private Task AddToAllAsync() => Task.WhenAll(_sets.Select(set => AddAsync(set)));

    private Task AddAsync(DataSet set, int bytes = BatchBytes) => Expect.UntilAsync(30, () => set.TryAddAsync(drill.Session, bytes));

    private void CutPower()
    {
        drill.Nodes.ForEach(static node => node.Host.PowerOff());
        drill.Nodes.ForEach(static node => node.Host.Start());
    }

    /// <summary>Each node is the same member as before, needs no repair, and has all that was acknowledged.</summary>
    private async Task RecoverAsync()
    {
        var members = drill.Nodes.ConvertAll(static node => (node.Id, node.Peer));
        foreach (var node in drill.Nodes)
        {
            await Expect.UntilAsync(60, node.IsReadyAsync);
        }

        Expect.InOrder(members, drill.Nodes.Select(static node => (node.Id, node.Peer)));
        drill.Marks.Forbid(MarkTable.OfDamage);
        await drill.Traffic.SendAsync(drill.Session);
        await drill.Traffic.AuditAsync(drill.Session);
        await drill.Pick(drill.Nodes).Host.RunAsync(own => AuditAsync(own.Session));
    }

    private async Task<bool> AuditAsync(Client.WetwareSession session)
    {
        foreach (var set in _sets)
        {
            await set.AuditAsync(session);
        }

        Expect.Equal(_blobs.Count, (await session.Blobs.ListAsync()).Count);
        foreach (var (id, content) in _blobs)
        {
            using var copy = new MemoryStream();
            await session.Blobs.GetAsync(id, copy);
            Expect.That(copy.ToArray().SequenceEqual(content));
        }

        return true;
    }
}
