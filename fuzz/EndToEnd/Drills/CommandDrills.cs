using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Single commands: each is refused below its cluster level, and takes effect once even if its reply is lost.</summary>
internal static class CommandDrills
{
    public static async Task DiscardAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var current = drill.Options.Release;
        drill.Options = drill.Options with { Release = current with { LevelMax = FeatureLevel.DamageTolerance - 1 } };
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("discarded");
        await queue.PublishBatchAsync([new byte[1], new byte[2], new byte[3]]);
        await Expect.FailsAsync(FailureReason.Unsupported, queue.RemoveAsync(offset: 1));
        foreach (var node in drill.Nodes)
        {
            await node.RestartAsync(node.Options with { Release = current });
            await drill.SettleAsync();
        }

        await drill.Session.Upgrade.FinalizeAsync();
        var leader = drill.Leader;
        var follower = drill.PickFollower();
        await drill.ReconnectAsync(follower);
        queue = await drill.Session.Queues.OpenAsync(queue.Name);
        Expect.That(await queue.RemoveAsync(offset: 2));

        // The client's node forwards the command, and the other two nodes commit it, but the reply does not get back.
        drill.Cluster.Cut(leader.Host, follower.Host);
        var removing = queue.RemoveAsync(offset: 1);
        await Expect.UntilAsync(1, () =>
            leader.Host.RunAsync(static async own => await (await own.Session.Queues.OpenAsync("discarded")).StatsAsync() is { Ready: 1 })
        );
        Expect.That(!removing.IsCompleted);
        leader.Host.Kill();
        drill.Cluster.Heal();
        leader.Host.Start();

        // A retry that was applied a second time would find no message, and return false.
        Expect.That(await removing);
        await drill.SettleAsync();
        Expect.That(await queue.StatsAsync() is { Ready: 1, Dropped: 2 });
    }
}
