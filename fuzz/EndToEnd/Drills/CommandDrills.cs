using Wetware.Core;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Single commands: each is refused below its cluster level, and takes effect once even if its reply is lost.</summary>
internal static class CommandDrills
{
    public static async Task DiscardAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("discarded");
        await queue.PublishBatchAsync([new byte[1], new byte[2], new byte[3]]);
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

    /// <summary>A pause and the records of failures outlast a failover, a snapshot, a split and a restore.</summary>
    public static async Task PauseAsync(Drill drill)
    {
        const string Name = "paused";
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        await drill.Session.Queues.OpenAsync("failed");
        var queue = await drill.Session.Queues.OpenAsync(Name, new(AttemptsMax: 1) { DeadLetters = "failed" });
        await queue.PublishBatchAsync([new byte[1], new byte[2]]);
        var held = await queue.ConsumeAsync(new() { Prefetch = 2 }).Take(2).ToArrayAsync();
        Expect.That(await held[0].FailAttemptAsync("dead", new IOException(), delay: default));

        var leader = drill.Leader;
        var pausing = drill.Session.Queues.PauseAsync(Name);
        await Task.Delay(drill.Pick(0, 2, 5, 10, 20));
        leader.Host.Kill();
        leader.Host.Start();
        await pausing;
        Expect.That(!await held[1].FailAttemptAsync("spared", new FormatException(), delay: default));
        await queue.PublishAsync(new byte[3]);
        await drill.SettleAsync();
        foreach (var node in drill.Nodes)
        {
            await node.SnapshotAsync();
            await node.RestartAsync();
            await drill.SettleAsync();
        }

        await CheckAsync();
        await drill.Session.Groups.SplitAsync(new GroupId(1), new() { Queues = [Name] }, Drill.Timeout);
        await CheckAsync();
        await drill.RestoreAsync(await drill.Leader.BackUpAsync());
        await CheckAsync();

        var waiting = queue.ConsumeAsync(new() { Prefetch = 3 }).Take(2).ToArrayAsync().AsTask();
        await Task.Delay(TimeSpan.FromSeconds(2));
        Expect.That(!waiting.IsCompleted);
        await drill.Session.Queues.ResumeAsync(Name);
        await Expect.WithinAsync(1, waiting);
        foreach (var lease in await waiting)
        {
            Expect.Equal(1u, lease.Attempts);
            await lease.AckAsync();
        }

        await drill.SettleAsync();

        async Task CheckAsync()
        {
            queue = await drill.Session.Queues.FindAsync(Name);
            var letters = drill.Session.Queues.DeadLettersOf(queue);
            Expect.That(
                await drill.Session.Queues.DescribeAsync(Name) is { IsPaused: true, DeadLetterCount: 1, RetryCount: 1, Stats.Ready: 2 }
            );
            Expect.Equal("System.IO.IOException", (await letters.ListAsync().SingleAsync()).DeadLetter?.StackTrace);
            Expect.Equal("System.FormatException", (await letters.ListPendingRetriesAsync().SingleAsync()).Retry?.StackTrace);
        }
    }
}
