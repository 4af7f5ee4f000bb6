using Wetware.Core.Multiformats;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The last holders of a blob stop or die.</summary>
internal static class LastCopyDrills
{
    /// <summary>All holders of a blob stop together. Another node takes the blob, or they warn that none has room for it.</summary>
    public static async Task LastHoldersAsync(Drill drill)
    {
        const string Warning = "may stop with the last copy of 1 pinned blobs";
        var hasRoom = drill.Random.Chance(0.75);
        drill.HasTrouble = true;
        drill.Options = drill.Options with { LeaveOnStop = drill.Coin() };
        await drill.StartAsync(5);
        var blob = await drill.Session.Blobs.CacheAsync(new MemoryStream(new byte[100_000]));
        await drill.Session.Blobs.PinAsync(blob, drill.Pick(1, 2));
        var holders = drill.Nodes.FindAll(node => Holds(node, blob));
        var others = drill.Besides([.. holders]);
        foreach (var other in hasRoom ? [] : others)
        {
            await other.RestartAsync(other.Options with { BlobBytesMax = 50_000 });
            await drill.SettleAsync();
        }

        await drill.ReconnectAsync(drill.Pick(others));
        await Expect.WithinAsync(8, Task.WhenAll(holders.Select(static node => node.Host.StopAsync())));
        Expect.Equal(hasRoom, others.Exists(node => Holds(node, blob)));
        Expect.Equal(!hasRoom, holders.Exists(static node => node.CountLogged(Warning) > 0));
        holders.ForEach(static node => node.Host.Start());
        await drill.SettleAsync(seconds: 30);
        Expect.That(await drill.Session.Blobs.RemoveAsync(blob));
    }

    /// <summary>
    /// A stopping node holds four blobs. It warns of one that is too large for the others, and of one that they cannot fetch. Neither keeps
    /// it from handing the third over, and the fourth is no longer pinned.
    /// </summary>
    public static async Task PartialHandoverAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { BlobBytesMax = 90_000 };
        await drill.StartAsync(3);
        var holder = drill.PickVoter();
        await holder.RestartAsync(holder.Options with { BlobBytesMax = 1_000_000 });
        await drill.SettleAsync();
        await drill.ReconnectAsync(holder);
        var large = await drill.Session.Blobs.CacheAsync(new MemoryStream(new byte[100_000]));
        await drill.Session.Blobs.PinAsync(large, 1);
        var contents = 0;
        var unreadable = await PinAtHolderAsync();
        var small = await PinAtHolderAsync();
        var unpinned = await drill.Session.Blobs.CacheAsync(new MemoryStream([1]));
        await drill.ReconnectAsync(drill.Pick(drill.Besides(holder)));
        await holder.Host.RunAsync(node =>
        {
            var blocks = node.Running!.Services.Blobs.FindBlocks()!;
            blocks.Hold(unpinned);
            File.Delete(Path.Combine(blocks.FullPath, unreadable.ToString()));
            return Task.FromResult(true);
        });

        await Expect.WithinAsync(8, holder.Host.StopAsync());
        Expect.That(drill.Besides(holder).Exists(node => Holds(node, small)));
        Expect.Equal(1, holder.CountLogged("may stop with the last copy of 2 pinned blobs"));
        Expect.That(drill.Besides(holder).Exists(node => holder.CountLogged($"node {node.Id} did not take one") == 1));
        holder.Host.Start();
        foreach (var blob in new[] { large, unreadable, small })
        {
            Expect.That(await drill.Session.Blobs.RemoveAsync(blob));
        }

        await drill.SettleAsync(seconds: 30);

        async Task<Cid> PinAtHolderAsync()
        {
            while (true)
            {
                var blob = await drill.Session.Blobs.CacheAsync(new MemoryStream(BitConverter.GetBytes(contents++)));
                await drill.Session.Blobs.PinAsync(blob, 1);
                if (Holds(holder, blob))
                {
                    return blob;
                }

                await drill.Session.Blobs.RemoveAsync(blob);
            }
        }
    }

    /// <summary>The only holder of a blob stops as soon as it has started, before gossip has told it of the other nodes.</summary>
    public static async Task EarlyHandoverAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var blob = await drill.Session.Blobs.CacheAsync(new MemoryStream(new byte[1_000]));
        await drill.Session.Blobs.PinAsync(blob, 1);
        var holder = drill.Nodes.Single(node => Holds(node, blob));
        await drill.ReconnectAsync(drill.Pick(drill.Besides(holder)));
        holder.Host.Kill();
        await Task.Delay(drill.Pick(0, 3_000));
        holder.Host.Start();
        while (holder.Host.Node?.Running is null)
        {
            await Task.Delay(1);
        }

        await Expect.WithinAsync(8, holder.Host.StopAsync());
        Expect.That(drill.Besides(holder).Exists(node => Holds(node, blob)));
        holder.Host.Start();
        await drill.SettleAsync(seconds: 30);
    }

    /// <summary>A holder that is cut off warns at its stop. The only member of a cluster does not.</summary>
    public static async Task IsolatedHolderAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(drill.Pick(1, 3, 3));
        var blob = await drill.Session.Blobs.CacheAsync(new MemoryStream(new byte[1_000]));
        await drill.Session.Blobs.PinAsync(blob, 1);
        var holder = drill.Nodes.Single(node => Holds(node, blob));
        drill.Isolate(holder);

        // After a restart, its routing table is empty.
        holder.Host.Kill();
        holder.Host.Start();
        await Task.Delay(10_000);
        await Expect.WithinAsync(8, holder.Host.StopAsync());
        Expect.Equal(drill.Nodes.Count > 1 ? 1 : 0, holder.CountLogged("may stop with the last copy of 1 pinned blobs"));
        drill.Cluster.Heal();
        holder.Host.Start();
        await drill.SettleAsync(seconds: 30);
    }

    /// <summary>The leader reports a blob whose only holder stays down, until it returns or the pin ends. A restart is not reported.</summary>
    public static async Task MissingBlobAsync(Drill drill)
    {
        const string Report = "no running node holds 1 pinned blobs";
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var blob = await drill.Session.Blobs.CacheAsync(new MemoryStream(new byte[1_000]));
        await drill.Session.Blobs.PinAsync(blob, 1);
        var holder = drill.Nodes.Single(node => Holds(node, blob));
        await drill.ReconnectAsync(drill.Pick(drill.Besides(holder)));
        holder.Host.Kill();
        await Task.Delay(12_000);
        holder.Host.Start();
        await Task.Delay(40_000);
        Expect.That(drill.Nodes.TrueForAll(static node => node.CountLogged("1 pinned blobs") == 0));

        holder.Host.Kill();
        await Expect.UntilAsync(60, () => drill.Nodes.Exists(static node => node.CountLogged(Report) > 0));
        var leader = drill.Leader;
        await Expect.UntilAsync(120, () => leader.SaysAsync(ConditionKind.JobFailed, Report));
        var returns = drill.Coin();
        if (returns)
        {
            holder.Host.Start();
        }
        else
        {
            await drill.Session.Blobs.RemoveAsync(blob);
        }

        await Expect.UntilAsync(30, async () => !await leader.HasAsync(ConditionKind.JobFailed));
        if (!returns)
        {
            holder.Host.Start();
        }

        await drill.SettleAsync(seconds: 30);
    }

    private static bool Holds(DrillNode node, Cid blob) =>
        node.Host.Node?.Running?.Services.Blobs.FindBlocks()?.Roots.Contains(blob) == true;
}
