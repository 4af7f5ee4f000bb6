using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Tooling;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// An operator repeatedly restores a random earlier backup, while one client publishes, consumes and watches without reopening its queues.
/// Each payload names its queue. No message may reach another queue, no ack may end another message, and no publisher, consumer or watch
/// may stall.
/// </summary>
internal sealed class RestoreStory(Cluster cluster, WetwareClient client, Chain chain, CancellationToken end)
{
    private const string Key = "round";
    private static readonly TimeSpan s_progress = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    /// <summary>The number of acks for each queue.</summary>
    private readonly ConcurrentDictionary<string, int> _acked = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _watched = new(StringComparer.Ordinal);
    private readonly List<Task> _workers = [];
    private readonly List<string> _backups = [];

    public static Command Command(Func<Cluster, string, Func<Task>, Task<int>> report)
    {
        var (seed, rounds) = (new SeedOption(), new CountOption("--rounds", 5, "The number of restores.", min: 1));
        var members = new CountOption("--members", 3, "The number of members.", min: 1);
        var command = new Command("restore", "Backups are restored while a client keeps its handles.") { seed, rounds, members };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (chosen, count, size) = (seed.Of(parsed), parsed.GetValue(rounds), parsed.GetValue(members));
                var again = string.Create(CultureInfo.InvariantCulture, $"restore --members {size} --rounds {count} --seed {chosen}");
                Console.WriteLine(again);
                using var cluster = new Cluster([], hasSmallDisks: false, hasLan: false);
                return await report(cluster, again, () => RunAsync(cluster, size, count, new Prng(chosen), stop));
            }
        );
        return command;
    }

    private static async Task RunAsync(Cluster cluster, int members, int rounds, Prng random, CancellationToken stop)
    {
        while (cluster.Hosts.Count < members)
        {
            cluster.Add();
            await cluster.SettledAsync(stop);
        }

        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var chain = new Chain(client.Session, await client.Session.Queues.OpenAsync("chain", default, stop), end.Token);
        var story = new RestoreStory(cluster, client, chain, end.Token);
        try
        {
            Func<Task>[] work = [story.WatchAsync, chain.AppendAsync, chain.WatchAsync, chain.ReadAsync];
            story._workers.AddRange(work.Select(story.RepeatAsync));
            for (var round = 1; round <= rounds; round++)
            {
                await story.RoundAsync(round, new Prng(random.Next()));
            }
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(story._workers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RoundAsync(int round, Prng random)
    {
        var (first, name) = (cluster.Hosts[0], $"queue{round}");
        _backups.Add($"{first.Data}.{round}.backup");
        if (await WwCommand.RunAsync(cluster.Addresses, "backup", _backups[^1]) is { } refusal)
        {
            throw new ProcessFailure($"ww backup was refused: {refusal}");
        }

        // No backup so far has this queue or this key.
        var queue = await client.Session.Queues.OpenAsync(name, default, end);
        var revision = await client.Session.Keys.PutAsync(Key, default, default, end);
        await client.Session.Keys.PutAsync(name, default, default, end);
        _acked[name] = 0;
        _workers.AddRange(RepeatAsync(() => PublishAsync(queue)), RepeatAsync(() => ConsumeAsync(queue)));
        await ProgressAsync();

        var backup = (int)random.Below((ulong)_backups.Count);
        cluster.Hosts.ForEach(static host => host.Kill());
        cluster.Hosts.ForEach(static host => host.Wipe());
        Shell.Run(WwCommand.Program[0], [.. WwCommand.Program[1..], "restore", _backups[backup], "--data", first.Data]);
        first.Start([]);
        cluster.Hosts.Skip(1).ToList().ForEach(host => cluster.Start(host));
        await cluster.SettledAsync(end);

        await using var other = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, end);
        var decoy = await other.Session.Queues.OpenAsync($"decoy{round}", default, end);
        foreach (var known in _acked.Keys.OrderDescending(StringComparer.Ordinal))
        {
            await other.Session.Queues.OpenAsync(known, default, end);
        }

        if (await other.Session.Keys.PutAsync(Key, Encoding.UTF8.GetBytes(name), default, end) <= revision)
        {
            throw new ProcessFailure($"the restored cluster gives out revision {revision} again");
        }

        await ProgressAsync();
        await UntilAsync(() => _watched.GetValueOrDefault(Key) == name && !_watched.ContainsKey(name), "the watch has missed the restore");
        if ((await decoy.StatsAsync(end)).Accepted > 0)
        {
            throw new ProcessFailure($"queue {decoy.Name} has messages of another queue");
        }

        Console.WriteLine($"round {round}: backup {backup + 1} is restored; {_acked.Count} queues, the watches and the reader continue");
    }

    private async Task ProgressAsync()
    {
        var (before, written) = (_acked.ToDictionary(StringComparer.Ordinal), chain.Written);
        await UntilAsync(() => chain.Watched > written && chain.Read > written, "the watch or the reader of the chain has gone quiet");
        await UntilAsync(() => before.All(queue => _acked[queue.Key] >= queue.Value + 10), "a queue has gone quiet");
    }

    private async Task UntilAsync(Func<bool> holds, string otherwise)
    {
        for (var clock = Stopwatch.StartNew(); ; )
        {
            // A worker ends only with a violation.
            await Task.WhenAll(_workers.Where(static worker => worker.IsCompleted));
            if (holds())
            {
                return;
            }

            await Task.Delay(clock.Elapsed < s_progress ? s_pause : throw new ProcessFailure(otherwise), end);
        }
    }

    /// <summary>Repeats work with the same handles, whatever clear error it meets.</summary>
    private async Task RepeatAsync(Func<Task> work)
    {
        while (true)
        {
            try
            {
                await work();
            }
            catch (WetwareException)
            {
                // The queue is not there again yet, or the request was from before the restore.
            }

            await Task.Delay(s_pause, end);
        }
    }

    private Task<PublishResult> PublishAsync(MessageQueue queue) =>
        queue.PublishAsync(Encoding.UTF8.GetBytes(queue.Name), default, end).AsTask();

    private async Task ConsumeAsync(MessageQueue queue)
    {
        await foreach (var lease in queue.ConsumeAsync(null, end))
        {
            await using var held = lease;
            if (Encoding.UTF8.GetString(lease.Payload.Span) is var payload && payload != queue.Name)
            {
                throw new ProcessFailure($"the consumer of {queue.Name} has got a message of {payload}");
            }

            var leased = client.Incarnation;
            await Task.Delay(s_pause, end);
            var acked = client.Incarnation;
            await lease.AckAsync(end);
            _acked[queue.Name] += leased == acked ? 1 : throw new ProcessFailure($"a lease on {queue.Name} has outlived a restore");
        }
    }

    private async Task WatchAsync()
    {
        await foreach (var change in client.Session.Keys.WatchAsync("", 0, end))
        {
            if (change.Kind == KeyChangeKind.Reset)
            {
                _watched.Clear();
            }
            else
            {
                _watched[change.Key] = Encoding.UTF8.GetString(change.Value.Span);
            }
        }
    }
}
