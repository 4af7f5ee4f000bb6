using System.Text;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A state whose snapshot is larger than a segment of the log, on a disk that another program fills.</summary>
internal static class BallastDrills
{
    /// <summary>The number of batches of keys to store. With their values, they take about 75 MB.</summary>
    private const int StoredBatches = 50;

    /// <summary>
    /// The number of batches that delete absent keys. They free no space, and write more than fits in the log's two segments.
    /// </summary>
    private const int AbsentBatches = 140;

    public static async Task SnapshotBallastAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var node = await drill.AddAsync();
        await drill.StartAsync(1);
        node.Host.FreeDiskBytes = 800 << 20;
        for (var batch = 0; batch < StoredBatches; batch++)
        {
            await CommitAsync(node, batch, static key => QueueOperation.Put(key, new byte[500]));
        }

        // The ballast is disk space that is reserved for the next snapshot. A snapshot in progress uses it, so finish one before measuring.
        await node.SnapshotAsync();
        await Expect.UntilAsync(30, async () => await BallastBytesAsync(node) > StoredBatches * 1_500_000);
        node.Host.FreeDiskBytes = 0;
        var crash = StoredBatches + drill.Random.Between(1, AbsentBatches);
        for (var batch = StoredBatches + AbsentBatches; batch > 0; batch--)
        {
            await CommitAsync(node, batch, QueueOperation.Delete);
            await Task.Delay(50);
            if (batch == crash)
            {
                node.Host.Kill();
                node.Host.Start();
                await Expect.PassesAsync(30, () => node.Host.RunAsync(static own => own.Session.Keys.GetAsync("any")));
            }

            if (batch == StoredBatches)
            {
                // The other program also takes what the node has freed by shortening its log.
                await Expect.UntilAsync(30, async () =>
                {
                    node.Host.FreeDiskBytes = 0;
                    await Task.Delay(6_000);
                    return await node.HasAsync(ConditionKind.DiskFull);
                });
                await Expect.FailsAsync(FailureReason.Exhausted, drill.Session.Keys.PutAsync("new", new byte[1].AsMemory()));
            }
        }

        // The state has shrunk, so the node releases the reserved disk space.
        await Expect.UntilAsync(60, async () => await BallastBytesAsync(node) < 40 << 20);
        Expect.Equal(1_000, await drill.Session.Keys.ListAsync("large/").CountAsync());
        node.Host.FreeDiskBytes = long.MaxValue;
        await drill.SettleAsync();
    }

    private static Task<long> BallastBytesAsync(DrillNode node) =>
        node.Host.RunAsync(static _ =>
            Task.FromResult(Directory.GetFiles($"{DrillNode.Folder}/log", "ballast-state-*").Sum(static file => new FileInfo(file).Length))
        );

    private static async Task CommitAsync(DrillNode node, int batch, Func<ReadOnlyMemory<byte>, QueueOperation> operation)
    {
        var keys = Enumerable.Range(1_000 * batch, 1_000).Select(static i => Encoding.ASCII.GetBytes($"large/{i:d6}".PadRight(1_000)));
        var command = QueueCommand.Transact([.. keys.Select(key => operation(key))]);
        Expect.Equal(QueueStatus.Ok, (await node.Host.RunAsync(own => own.Session.Queues.Commands.ExecuteAsync(command).AsTask())).Status);
    }
}
