using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills.QueueLives;

/// <summary>
/// Draws the features of a queue, and a life for it: builds of two applications, an operator's commands, splits, a restore and a full disk.
/// The application "shop" owns the queue's options, and "audit" declares none. The <see cref="Oracle"/> judges each step and each message.
/// </summary>
internal sealed class QueueLife(Drill drill)
{
    private const string Name = Oracle.Source;
    private const string Failed = "failed";
    private const int Steps = 16;

    /// <summary>Longer than the time between two comparisons of a declaration with its queue.</summary>
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(11);

    private readonly Oracle _oracle = new();
    private readonly Dictionary<string, Copy> _copies = [];
    private readonly bool _hasGroups = drill.Cluster.Seed % 2 == 0;
    private QueueOptions _options;
    private int _number;
    private bool _hasOwner;

    /// <summary>The value that an operator has given to an option which the owner declares; 0 for none.</summary>
    private ulong _operatorsLimit;

    private QueueClient Queues => drill.Session.Queues;

    public static async Task QueueLifeAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await new QueueLife(drill).RunAsync();
        await drill.SettleAsync();
    }

    private static async Task<bool> TryAsync(string? refusal, Task call)
    {
        Expect.Says(refusal, (await Expect.FailureOfAsync(call))?.Message, "the refusal");
        return refusal is null;
    }

    private async Task RunAsync()
    {
        await drill.StartAsync(1, groups: _hasGroups ? 2 : 1);
        await DrawFeaturesAsync();
        await DeployAsync();
        for (var step = 0; step < Steps; step++)
        {
            Func<Task>[] builds = [DeployAsync, DeployAsync, DeployAsync, DeployAsync, StopAsync, PublishSomeAsync, PublishSomeAsync];
            Func<Task>[] commands = [UseAsync, UseAsync, RemedyAsync, RemedyAsync, RaiseLimitAsync];
            Func<Task>[] troubles = _hasGroups ? [SplitAsync, SplitAsync, RestoreAsync, FillDiskAsync] : [RestoreAsync, FillDiskAsync];
            var next = drill.Pick([.. builds, .. commands, .. troubles]);
            drill.Cluster.Log($"step {step}: {next.Method.Name}");
            await next();
            await QuiesceAsync();
        }

        await Task.Delay(s_round);
        Expect.That(_operatorsLimit == 0 || (await FindAsync()).Partitions.All(one => one.Options.AcceptedMax == _operatorsLimit));
        foreach (var copy in _copies.Values)
        {
            await copy.DisposeAsync();
        }

        _oracle.Check(await ReadStoredAsync());
    }

    private async Task DrawFeaturesAsync()
    {
        // A dead-letter queue ties all that use it to one group.
        _options = new(Dedupe: drill.Coin(), AcceptedMax: 1_000_000, Oracle.AttemptsMax)
        {
            DeadLetters = !_hasGroups && drill.Coin() ? Failed : "",
        };
        var partitions = drill.Pick(1, 1, 2);
        drill.Cluster.Log($"{partitions} partitions, {(_hasGroups ? "several groups" : "one group")}, {_options}");
        if (partitions > 1 || drill.Random.Chance(0.3))
        {
            await Placed().OpenPartitionedAsync(Name, partitions, new(_options.Dedupe));
        }

        foreach (var name in Copy.SubscribersOf("shop").Concat(Copy.SubscribersOf("audit")).Where(_ => _hasGroups && drill.Coin()))
        {
            await Placed().OpenAsync(name);
        }

        QueueClient Placed() => Queues.Placed(QueuePlacement.In(new(_hasGroups ? drill.Pick(1UL, 2UL) : 1)));
    }

    /// <summary>Rolls a build out while messages keep coming, or rolls it back if it is refused.</summary>
    private async Task DeployAsync()
    {
        var application = drill.Pick("shop", "audit");
        var role = drill.Pick(Role.Publisher, Role.Handler, Role.Handler, Role.Subscriber, Role.Subscriber, Role.Subscriber);
        var refusal = role switch
        {
            Role.Handler => _oracle.RefusalOfConsumer,
            Role.Subscriber => _oracle.RefusalOfSubscribers(application),
            _ => null,
        };
        drill.Cluster.Log($"{application} as {role}: {refusal ?? "works"}");
        var subscribes = role == Role.Subscriber && refusal is null;
        _oracle.BeginSubscribing(subscribes ? Copy.SubscribersOf(application) : []);

        using var deployed = new CancellationTokenSource();
        var publishing = await Queues.CountPartitionsAsync(Name, default) > 0 ? PublishUntilAsync(deployed.Token) : Task.CompletedTask;
        var copy = await Copy.StartAsync(application, role, application == "shop" ? _options : null, drill.Nodes[0].Address, _oracle);
        await copy.ExpectAsync(refusal);
        if (refusal is not null)
        {
            await copy.DisposeAsync();
        }
        else
        {
            if (_copies.GetValueOrDefault(application) is { } former)
            {
                await former.DisposeAsync();
            }

            _copies[application] = copy;
        }

        await deployed.CancelAsync();
        await publishing;
        if (subscribes)
        {
            _oracle.EndSubscribing();
        }
        else if (role == Role.Handler && refusal is null)
        {
            _oracle.Consumers.Add(application);
        }

        if (application == "shop" && !_hasOwner)
        {
            // The subscribers of the other application inherit the options in their next round.
            await Task.Delay(s_round);
            _hasOwner = true;
        }
    }

    private async Task StopAsync()
    {
        if (_copies.Remove(drill.Pick("shop", "audit"), out var copy))
        {
            await copy.DisposeAsync();
        }
    }

    /// <summary>Tries a use that subscribers exclude.</summary>
    private async Task UseAsync()
    {
        var queue = await FindAsync();
        var last = queue.Partitions[^1];
        switch (drill.Random.Between(0, 3))
        {
            case 0:
                _oracle.HasReader |= await TryAsync(_oracle.RefusalBySubscribers, Queues.OpenReaderAsync(last, "billing"));
                break;
            case 1:
                var retaining = Queues.UpdateAsync(Name, static options => options with { RetentionMilliseconds = 7 * 86_400_000 });
                _oracle.HasRetention |= await TryAsync(_oracle.RefusalBySubscribers, retaining);
                break;
            case 2 when queue.Partitions.Count == 1 && !_options.Dedupe:
                _oracle.IsLog |= await TryAsync(_oracle.RefusalOfLog, Queues.OpenLogAsync(Name, last.Options));
                break;
            default:
                if (await TryAsync(_oracle.RefusalOfConsumer, LeaseNothingAsync()))
                {
                    _oracle.Consumers.Add("a loop");
                }

                break;
        }

        async Task LeaseNothingAsync() =>
            QueueFailures.ThrowUnlessOk((await Queues.Commands.ExecuteAsync(QueueCommand.Lease(last.Id, 0, 1_000))).Status, Name);
    }

    /// <summary>Does what the refusals advise, for the uses that no running build has.</summary>
    private async Task RemedyAsync()
    {
        var queue = await FindAsync();
        foreach (var name in _oracle.Subscribers.Except(_copies.Values.SelectMany(static copy => copy.Subscribers)).ToArray())
        {
            await Subscriptions.RemoveAsync(queue, name, default);
            _oracle.Subscribers.Remove(name);
        }

        if (!_copies.Values.Any(static copy => copy.Role == Role.Handler))
        {
            await QueueUsers.ReleaseAsync(queue, default);
            _oracle.Consumers.Clear();
        }

        await Queues.UpdateAsync(Name, static options => options with { RetentionMilliseconds = 0 });
        await drill.Session.Keys.In(queue.Partitions[^1].Group).DeleteAsync($"readers/{queue.Partitions[^1].Name}/billing");
        _oracle.HasRetention = false;
        _oracle.HasReader = false;
    }

    private async Task RaiseLimitAsync()
    {
        if (_hasOwner)
        {
            _operatorsLimit = _options.AcceptedMax + (ulong)drill.Random.Between(1, 1_000);
            await Queues.UpdateAsync(Name, options => options with { AcceptedMax = _operatorsLimit });
        }
    }

    private async Task SplitAsync()
    {
        var moving = drill.Pick((await Queues.ListAsync()).Where(static queue => queue.Name.StartsWith(Name, StringComparison.Ordinal)));
        using var split = new CancellationTokenSource();
        var publishing = PublishUntilAsync(split.Token);
        await drill.Session.Groups.SplitAsync(moving.Id.Group, new() { Queues = [moving.Name] }, Drill.Timeout);
        await split.CancelAsync();
        await publishing;
    }

    /// <summary>A reminder is lost in a restore, and another gets its offset. The result of the first must not cancel the second.</summary>
    private async Task RestoreAsync()
    {
        var backup = await drill.Leader.BackUpAsync();
        var later = new PublishOptions { Delay = TimeSpan.FromDays(1) };
        var lost = await SendAsync((await FindAsync()).Partitions[0], ++_number, later);
        await drill.RestoreAsync(backup);
        _oracle.AllowsRepeats = true;

        var queue = await FindAsync();
        await SendAsync(queue.Partitions[0], ++_number, later);
        _oracle.Accept(_number, group: null, isPoison: false, isDue: false);
        await TryAsync("nothing was cancelled", Verdicts.CancelAsync(queue.Partitions, lost, default));
    }

    /// <summary>Messages wait for a full subscriber, and then the disk fills. They must arrive once the subscriber has room.</summary>
    private async Task FillDiskAsync()
    {
        var served = _copies.Values.SelectMany(static copy => copy.Subscribers).ToArray();
        foreach (var name in served)
        {
            await Queues.PauseAsync(name);
            await Queues.UpdateAsync(name, static options => options with { MessagesMax = 3 });
        }

        await PublishSomeAsync();
        var node = drill.Nodes[0];

        // The disk fills in two steps, so that the log has renewed the reserve that an earlier alarm has used.
        node.Host.FreeDiskBytes = 100 << 20;
        await Task.Delay(2_000);
        node.Host.FreeDiskBytes = 0;
        await node.ShowsAsync(ConditionKind.DiskFull);
        await PublishSomeAsync();
        foreach (var name in served)
        {
            await Queues.UpdateAsync(name, static options => options with { MessagesMax = 0 });
            await Queues.ResumeAsync(name);
        }

        await Expect.UntilAsync(60, () => Array.TrueForAll(served, _oracle.IsServed));
        node.Host.FreeDiskBytes = long.MaxValue;
        await Expect.UntilAsync(60, async () => !await node.HasAsync(ConditionKind.DiskFull));
    }

    private async Task PublishSomeAsync()
    {
        var queue = await FindAsync();
        for (var left = drill.Random.Between(1, 30); left > 0; left--)
        {
            await PublishAsync(queue, isPoison: _hasOwner && _oracle.Subscribers.Count > 0 && drill.Random.Chance(0.1));
        }
    }

    private async Task PublishUntilAsync(CancellationToken stop)
    {
        var queue = await FindAsync();
        for (var count = 0; !stop.IsCancellationRequested; count++)
        {
            await PublishAsync(queue, isPoison: false);
            await Task.Delay(count < 60 ? 1 : 500, CancellationToken.None);
        }
    }

    private async Task PublishAsync(PartitionedQueue queue, bool isPoison)
    {
        var number = ++_number;
        var group = isPoison || drill.Random.Chance(0.2) ? (int?)null : drill.Random.Between(0, 2);
        var options = new PublishOptions { Group = group?.ToString(CultureInfo.InvariantCulture) };
        try
        {
            await SendAsync(queue.Choose(options), isPoison ? -number : number, options);
            _oracle.Accept(number, group, isPoison);
        }
        catch (WetwareException refusal) when (refusal.Reason is FailureReason.Exhausted or FailureReason.Storage or FailureReason.Invalid)
        {
            // A subscriber or the disk is full, or the owner has just switched deduplication on. Nobody may get this message.
        }
    }

    private static async Task<PublishResult> SendAsync(MessageQueue partition, int value, PublishOptions options)
    {
        var payload = Encoding.UTF8.GetBytes(value.ToString(CultureInfo.InvariantCulture));
        return await partition.PublishAsync(payload, partition.Options.Dedupe ? options with { Key = payload } : options);
    }

    /// <summary>Waits until the running consumers have had their messages, and no message is on its way to a subscriber.</summary>
    private Task QuiesceAsync() => Expect.PassesAsync(60, async () =>
        {
            var consumed = _copies.Values.SelectMany(static copy => copy.Role == Role.Handler ? [Name] : copy.Subscribers).ToHashSet();
            var all = await Queues.ListAsync();
            foreach (var queue in all)
            {
                var name = queue.Name.Split('#')[0];
                var open = queue.Subscribers.Length > 0 ? queue.Stats.Open : queue.Stats.Open - queue.Stats.Delayed;
                Violation.Unless(open == 0 || !(consumed.Contains(name) || queue.Subscribers.Length > 0), $"{queue} is not drained");
            }

            var outboxes = await drill
                .Nodes[0]
                .Host.RunAsync(static async node =>
                {
                    var count = 0UL;
                    foreach (var group in node.Groups)
                    {
                        var query = QueueQuery.Queues.In(group.Group);
                        var answer = await Wetware.Host.Services.Queues.GroupCalls.AskAsync(node.Running!.Services.Router, query, default);
                        count += (ulong)
                            answer
                                .Queues.Where(static one => one.Name.StartsWith(OutboxQueues.Prefix, StringComparison.Ordinal))
                                .Sum(static one => (long)one.Stats.Open);
                    }

                    return count;
                });
            Expect.Equal(0UL, outboxes);
        });

    private async Task<List<(string Receiver, int Number)>> ReadStoredAsync()
    {
        List<(string, int)> stored = [];
        foreach (var queue in (await Queues.ListAsync()).Where(static queue => queue.Name.StartsWith(Name, StringComparison.Ordinal)))
        {
            await foreach (var message in (await Queues.FindAsync(queue.Name)).ScanAsync())
            {
                stored.Add((queue.Name.Split('#')[0], Math.Abs(int.Parse(message.Payload.Span, CultureInfo.InvariantCulture))));
            }
        }

        return stored;
    }

    private Task<PartitionedQueue> FindAsync() => Queues.FindPartitionedAsync(Name);
}
