using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>
/// One run: detached programs (which the cluster keeps running without a client) on the managed WebAssembly engine, under faults, updates
/// and a restore.
/// </summary>
internal sealed class DetachedScenario(SimulatedCluster cluster)
{
    private const string Singleton = "singleton";
    private const string Beats = "beats";

    private static readonly TimeSpan s_duration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_recoveryMax = TimeSpan.FromMinutes(2);

    /// <summary>When each process of the singleton was first and last seen.</summary>
    private readonly Dictionary<ProcessAddress, (TimeSpan First, TimeSpan Last)> _lives = [];

    public static Task RunAsync(SimulatedCluster cluster) => new DetachedScenario(cluster).RunAsync();

    private static async Task StartAsync(WetwareSession session)
    {
        using var module = new MemoryStream();
        await typeof(DetachedScenario).Assembly.GetManifestResourceStream("service.wasm")!.CopyToAsync(module);
        await session.Queues.OpenAsync(Beats);
        ProgramSpec[] all =
        [
            new(Singleton)
            {
                Count = 1,
                Arguments = ["beat"],
                Grants = ["queues"],
                Anchor = Singleton,
            },
            new("pool") { Count = 4 },
            new("each") { Query = "" },
        ];
        foreach (var spec in all)
        {
            await session.Programs.StartAsync(spec with { LockTimeToLive = TimeSpan.FromSeconds(2) }, module.ToArray());
        }
    }

    private async Task RunAsync()
    {
        // A paused process keeps running after its lock has expired, and only its fencing token shows that. So every second run has no
        // pauses, and checks that the singleton's processes never overlap.
        var faults =
            cluster.Argument.Length > 0
                ? Enum.Parse<SimulatedFaults>(cluster.Argument)
                : SimulatedFaults.All & ~(cluster.Seed % 2 == 0 ? SimulatedFaults.Pause : 0);
        await cluster.StartNodesAsync(3, faults.HasFlag(SimulatedFaults.Pause) ? null : ObserveAsync);
        await using (var client = await cluster.ConnectAsync())
        {
            await StartAsync(client.Session);
            await SettleAsync(client.Session, others: 5);
            cluster.AddStep("update", async () =>
                await client
                    .Session.Programs.UpdateAsync(Singleton, static spec => spec)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)
            );
            await cluster.InjectFaultsAsync(s_duration, faults);
            await SettleAsync(client.Session, others: 5);
        }

        if (cluster.Seed % 3 == 0)
        {
            await cluster.RestoreAsync(await cluster.BackUpAsync());
        }

        await using var last = await cluster.ConnectAsync();
        await last.Session.Programs.RemoveAsync("pool");
        await SettleAsync(last.Session, others: 1);
        var lives = _lives.Values.Order().ToList();
        Violation.Unless(
            lives.Zip(lives.Skip(1)).All(static pair => pair.First.Last <= pair.Second.First),
            $"the singleton ran twice: {string.Join(' ', lives)}"
        );
    }

    private async Task ObserveAsync(Host.WetwareNode node, CancellationToken stop)
    {
        while (true)
        {
            await NoteAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(100, stop);
        }

        async Task NoteAsync()
        {
            var before = cluster.Elapsed;
            foreach (var process in (await node.Session.Processes.ListAsync(stop)).Where(static one => one.Arguments.Contains("beat")))
            {
                var address = new ProcessAddress(node.Server, process.Pid);
                _lives[address] = (_lives.TryGetValue(address, out var known) ? known.First : cluster.Elapsed, before);
            }
        }
    }

    /// <summary>Waits until one process runs on each node, plus <c>others</c> further processes.</summary>
    private async Task SettleAsync(WetwareSession session, int others)
    {
        for (var deadline = cluster.Elapsed + s_recoveryMax; await AskAsync() is { } lack; await Task.Delay(500))
        {
            Violation.Unless(cluster.Elapsed < deadline, $"{s_recoveryMax} after the last fault, {lack}");
        }

        async Task<string?> AskAsync()
        {
            try
            {
                return await AuditAsync(session, others + cluster.Nodes.Count);
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                return failure.Message;
            }
        }
    }

    private async Task<string?> AuditAsync(WetwareSession session, int wanted)
    {
        var queue = await session.Queues.FindAsync(Beats);
        var beats = await queue
            .ScanAsync()
            .Select(static one => Encoding.UTF8.GetString(one.Payload.Span).Split(' '))
            .Select(static words => (Token: ulong.Parse(words[0]), Node: words[1]))
            .Distinct()
            .ToListAsync();
        Violation.Unless(
            beats.DistinctBy(static one => one.Token).Count() == beats.Count,
            $"two nodes had one token: {string.Join(' ', beats)}"
        );

        var all = await session.Programs.ListAsync();
        var singleton = all.Single(static one => one.Spec.Name == Singleton).Instances[0];
        var running = (
            await Task.WhenAll(cluster.Nodes.Select(static host => host.RunAsync(static node => node.Session.Processes.ListAsync())))
        ).Sum(static some => some.Count);
        return all.SelectMany(static one => one.Instances).FirstOrDefault(static one => one.State != ProgramState.Running) is { } idle
                ? $"{idle} does not run"
            : running != wanted ? $"{running} processes run instead of {wanted}"
            : beats.DefaultIfEmpty().Max().Token != singleton.FencingToken ? "the singleton has not published the highest token"
            : await session.Names.GetAsync(Singleton) != singleton.Process ? "the name has not followed the singleton"
            : null;
    }
}
