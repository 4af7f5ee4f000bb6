using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Rollouts;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>One run: copies of <see cref="WebCopy"/> take calls under faults and deployments, recover, and are audited.</summary>
internal sealed class ClusterScenario(SimulatedCluster cluster, Setup setup)
{
    private const int Calls = 150;

    private static readonly TimeSpan s_duration = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The time limit for recovery. TCP backs off its retransmissions, so after an outage it can stay silent for as long again.
    /// </summary>
    private static readonly TimeSpan s_recoveryMax = TimeSpan.FromMinutes(2);

    private readonly BulkStream _bulk = new();
    private int _version = 1;
    private int _level = setup.Level;

    /// <summary>The simulator's options. A typical run takes a tenth of <c>StepsMax</c>.</summary>
    public static ClusterSimulatorOptions Options { get; } = new() { StepsMax = 500_000, Strict = false };

    public async Task RunAsync()
    {
        cluster.Log($"{setup}");
        await cluster.StartCopiesAsync(setup.Nodes, host => WebCopy.Build(cluster, host, setup with { Level = _level }, _version));
        await using var client = await cluster.ConnectAsync();
        await using var impatient = await cluster.ConnectAsync(new() { Insecure = !setup.HasTls, OutageMax = TimeSpan.FromSeconds(2) });
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(3) };
        using var stop = new CancellationTokenSource();
        var watchers = new Watchers(cluster);
        var workload = new Workload(cluster, new(cluster, client, impatient, http), watchers);
        await PrepareAsync(client.Session);
        Task[] watches =
        [
            watchers.WatchAsync(client.Session, stop.Token),
            .. Enumerable.Range(0, 3).Select(node => watchers.WatchAsync(http, node, stop.Token)),
        ];
        await await Task.WhenAny([ExerciseAsync(workload, watchers, client.Session), .. watches]);
        await stop.CancelAsync();
        if (setup.Restores)
        {
            await cluster.RestoreAsync(await cluster.BackUpAsync());
            await using var restored = await cluster.ConnectAsync();
            await EventuallyAsync(() => workload.AuditAsync(restored.Session));
            await EventuallyAsync(AuditBulkAsync);
            await ServeAsync(workload, Entry.Embedded);
        }

        workload.CheckHistories();
    }

    private async Task PrepareAsync(WetwareSession session)
    {
        var queues = session.Queues;
        await queues.OpenAsync(WebCopy.Jobs);
        await queues.OpenAsync(Numberer.Name);
        await queues.OpenAsync(Tally.Receipts);
        if (setup.HasSecondGroup)
        {
            var before = await session.Groups.ListAsync();
            await session.Groups.GrowAsync(before.Count + 1, 3, s_recoveryMax);
            queues = queues.Placed(QueuePlacement.In((await session.Groups.ListAsync())[^1].Id));
        }

        await queues.OpenAsync(WebCopy.Results);
        if (setup.HasSteps)
        {
            cluster.AddStep("back up", () => TryAsync(cluster.BackUpAsync));
            cluster.AddStep("split", () =>
                TryAsync(() => session.Groups.SplitAsync(GroupInfo.First, new() { Queues = [Tally.Receipts] }, s_duration))
            );
            cluster.AddStep("transfer", () =>
                TryAsync(async () =>
                    await session.Members.TransferAsync((await session.Members.ListAsync()).Shuffle().First().Node, s_duration)
                )
            );
            cluster.AddStep("upgrade", async () =>
            {
                _version++;
                _level = ClusterLevel.Max;
                await cluster.DeployAsync();
                await TryAsync(() => session.Upgrade.FinalizeAsync());
            });
        }
    }

    /// <summary>An operator's command may fail during a fault, but must do no harm.</summary>
    private async Task TryAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (WetwareException failure)
        {
            cluster.Log($"the step failed with {failure.Reason}: {failure.Message}");
        }
    }

    private async Task ExerciseAsync(Workload workload, Watchers watchers, WetwareSession session)
    {
        var bulk = setup.HasBulk ? _bulk.RunAsync(await session.Queues.OpenAsync(BulkStream.Name), s_duration) : Task.CompletedTask;
        var faults = cluster.InjectFaultsAsync(s_duration, setup.Faults);
        var calls = cluster
            .Generate(Call.Any(s_duration, setup), Calls)
            .Select(async call =>
            {
                await Task.Delay(call.AtMilliseconds);
                await workload.RunAsync(call);
            });
        await foreach (var ended in Task.WhenEach([faults, bulk, .. calls]))
        {
            await ended;
        }

        cluster.Log("all faults and calls have ended");
        var numbers = 0;
        await EventuallyAsync(async () => (numbers = await CountNumbersAsync(session)) > 0 ? null : "the singleton has never run");
        await Task.WhenAll(Enum.GetValues<Entry>().Select(entry => ServeAsync(workload, entry)));
        await EventuallyAsync(async () => await workload.AuditAsync(session) ?? watchers.Audit() ?? await FindErrorAsync());
        await EventuallyAsync(AuditBulkAsync);
        await EventuallyAsync(async () => await CountNumbersAsync(session) > numbers ? null : "the singleton does not run");
    }

    /// <summary>
    /// Waits until each kind of call succeeds again through <c>entry</c>; for embedded calls, on each node. The reads enter the checked
    /// history, and so reveal lost writes.
    /// </summary>
    private async Task ServeAsync(Workload workload, Entry entry)
    {
        foreach (var kind in Enum.GetValues<CallKind>())
        {
            for (var node = 0; node < (entry == Entry.Embedded ? cluster.Nodes.Count : 1); node++)
            {
                var call = new Call(0, kind, entry, node + ((int)entry % 3 * 40));
                await EventuallyAsync(async () => await workload.RunAsync(call) ? null : $"{kind} through {entry} fails");
            }
        }
    }

    /// <summary>Audits the bulk queue on every node, because each replica has its own files.</summary>
    private async Task<string?> AuditBulkAsync()
    {
        foreach (var host in setup.HasBulk ? cluster.Nodes : [])
        {
            await host.RunAsync(node => _bulk.AuditAsync(node.Session));
        }

        return null;
    }

    private static async Task<int> CountNumbersAsync(WetwareSession session)
    {
        var numbers = await Effects.ReadAsync(session, Numberer.Name);
        Violation.Unless(
            numbers.Index().All(static one => one.Item == one.Index + 1),
            $"the singleton's numbers are {string.Join(' ', numbers)}"
        );
        return numbers.Count;
    }

    private async Task<string?> FindErrorAsync()
    {
        foreach (var host in cluster.Nodes)
        {
            var conditions = await host.RunAsync(static node => Task.FromResult(node.Conditions));
            if (conditions.FirstOrDefault(static one => one.Severity >= ConditionSeverity.Error) is { } error)
            {
                return $"{host} has the condition {error.Kind}: {error.Message}";
            }
        }

        return null;
    }

    /// <summary>
    /// Waits until <paramref name="findLack"/>, which describes what is still missing, returns null. Fails if that takes too long after the
    /// faults have ended.
    /// </summary>
    private async Task EventuallyAsync(Func<Task<string?>> findLack)
    {
        var deadline = cluster.Elapsed + s_recoveryMax;
        while (await AskAsync() is { } lack)
        {
            Violation.Unless(cluster.Elapsed < deadline, $"{s_recoveryMax} after the last fault, {lack}");
            await Task.Delay(500);
        }

        async Task<string?> AskAsync()
        {
            try
            {
                return await findLack();
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                return failure.Message;
            }
        }
    }
}
