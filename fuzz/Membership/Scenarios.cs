using Wetware.Membership.Gossip;

namespace Wetware.Fuzz.Membership;

/// <summary>The scenarios for a cluster, with their measurements and requirements.</summary>
internal sealed class Scenarios(ulong seed, int nodes, GossipOptions options)
{
    /// <summary>
    /// Clusters with more nodes than this start with complete views (each node knows all others), because forming a cluster takes time in
    /// proportion to the square of its size.
    /// </summary>
    private const int WarmAbove = 1_000;

    /// <summary>How long the shared host in <see cref="Crowd()"/> is overloaded.</summary>
    private const ulong CrowdedMs = 40_000;

    /// <summary>
    /// How long a new record may take to reach 48 nodes. Records that spread at the same time prune each other's paths, so the broadcast
    /// tree can fall into parts with lazy links between them. Each lazy link on a record's path costs LazyMs, GraftMs, up to two ticks and
    /// three packets, which is at most 274 ms. For example, a cold start takes about 0.34 s with one such link, and 0.52 s with two.
    /// This allows for four, since six neighbours each connect 48 nodes in about four hops. SpreadTests limits the median.
    /// </summary>
    private const ulong SpreadMs = 1_250;

    private readonly List<string> _failures = [];

    internal static string[] Names { get; } = ["start", "join", "steady", "kill", "loss", "blocked", "partition", "churn", "pex", "crowd"];

    /// <summary>The measurements in their order.</summary>
    internal List<Measurement> Measurements { get; } = [];

    internal List<string> Run(string only)
    {
        Dictionary<string, Action> all = new()
        {
            ["start"] = ColdStart,
            ["join"] = Join,
            ["steady"] = Steady,
            ["kill"] = Kill,
            ["loss"] = Loss,
            ["blocked"] = Blocked,
            ["partition"] = Partition,
            ["churn"] = Churn,
            ["crowd"] = Crowd,
            ["pex"] = () => new PexScenarios(seed, nodes, _failures, Measurements).Run(),
        };
        foreach (var (name, scenario) in all)
        {
            var large = nodes > WarmAbove && name is not ("join" or "steady" or "kill" or "pex");
            if (only.Length == 0 ? name != "churn" && !large : name == only)
            {
                scenario();
            }
        }

        return _failures;
    }

    private static bool IsWhole(Simulation sim, int count) => sim.Nodes.TrueForAll(n => !n.IsRunning || n.Node.Count == count);

    private Simulation Whole(double loss = 0)
    {
        var sim = new Simulation(seed, options);
        if (nodes > WarmAbove)
        {
            sim.StartWarm(nodes);
            sim.Run(30_000);
            return sim;
        }

        for (var i = 0; i < nodes; i++)
        {
            sim.Start(i, 0);
        }

        if (sim.RunUntil(() => IsWhole(sim, nodes), 120_000) is null)
        {
            _failures.Add("the cluster did not form");
        }

        sim.Run(30_000);
        sim.Loss = loss;
        return sim;
    }

    private void ColdStart()
    {
        using var sim = new Simulation(seed, options);
        for (var i = 0; i < nodes; i++)
        {
            sim.Start(i, 0);
        }

        var took = sim.RunUntil(() => IsWhole(sim, nodes), 120_000);
        Report("all start at once, all views are complete", took, LimitMs(SpreadMs, 2_000, 5_000, 30_000));
        Console.WriteLine($"  bytes per node until then: {sim.Nodes.Sum(n => n.BytesOut) / nodes:n0}");
    }

    /// <summary>
    /// All nodes start together on one host that is much too small: every process runs for moments, and waits between them.
    /// </summary>
    private void Crowd()
    {
        using var sim = new Simulation(seed, options) { MayMistakeStopped = false };
        for (var i = 0; i < nodes; i++)
        {
            sim.Start(i, 0);
        }

        var end = sim.Now + CrowdedMs;
        var took = sim.RunUntil(
            () =>
            {
                Crowd(sim);
                return IsWhole(sim, nodes);
            },
            CrowdedMs,
            1
        );
        while (sim.Now < end)
        {
            Crowd(sim);
            sim.Run(1);
        }

        sim.Run(20_000);
        Report("all start at once on a machine that is too small, all views are complete", took, CrowdedMs);
        False("false deaths in the first minute there", sim);
    }

    private static void Crowd(Simulation sim)
    {
        foreach (var node in sim.Nodes)
        {
            // A process runs for some milliseconds on average, and then waits for all the others, and sometimes also for the disk.
            if (node.IsUp(sim.Now) && sim.Random.Chance(0.1))
            {
                var turn = sim.Random.Below(1_000);
                var wait =
                    turn < 850 ? sim.Random.Between(20, 200)
                    : turn < 997 ? sim.Random.Between(200, 1_000)
                    : sim.Random.Between(1_000, 5_000);
                sim.Block(node, (ulong)wait);
            }
        }
    }

    private void Join()
    {
        using var sim = Whole();
        var (mine, worst) = (0UL, 0UL);
        for (var i = 0; i < 5; i++)
        {
            var member = (int)sim.Random.Below((ulong)nodes);
            var node = sim.Start(nodes + i, member);
            var own = sim.RunUntil(() => node.Node.Count == nodes + i + 1, 30_000, 1);
            var all = sim.RunUntil(() => IsWhole(sim, nodes + i + 1), 30_000, 1);
            mine = Math.Max(mine, own ?? 99_999);
            worst = Math.Max(worst, own is null || all is null ? 99_999 : own.Value + all.Value);
            sim.Run(1_000);
        }

        Report("one joins, its own view is complete (worst of 5)", mine, LimitMs(500, 2_000, 5_000, 5_000));
        Report("one joins, all views are complete (worst of 5)", worst, LimitMs(SpreadMs, 2_000, 5_000, 5_000));
    }

    private void Steady()
    {
        using var sim = Whole();
        sim.Run(30_000);
        var before = sim.Nodes.Sum(n => n.BytesOut);
        var frames = sim.Nodes.Sum(n => n.FramesOut);
        sim.Run(60_000);
        var rate = (sim.Nodes.Sum(n => n.BytesOut) - before) / 60.0 / nodes;
        var frameRate = (sim.Nodes.Sum(n => n.FramesOut) - frames) / 60.0 / nodes;
        var limit = nodes <= 100 ? 300 : 600;
        Console.WriteLine($"steady: {rate:0} bytes and {frameRate:0.00} frames per node and second");
        Measurements.Add(new Measurement("bytes per node and second, steady", $"{rate:0} B", $"{limit} B"));
        if (rate > limit)
        {
            _failures.Add("steady bytes per node and second");
        }
    }

    private void Kill()
    {
        using var sim = Whole();
        var times = new List<ulong>();
        // At least two nodes remain, because a single one receives nothing and accuses no others.
        var trials = Math.Min(Math.Clamp(nodes / 4, 3, 20), nodes - 2);
        for (var i = 0; i < trials; i++)
        {
            var victim = Pick(sim);
            victim.IsRunning = false;
            var left = sim.Nodes.Count(n => n.IsRunning);
            times.Add(sim.RunUntil(() => IsWhole(sim, left), 60_000) ?? 99_999);
            sim.Run((ulong)sim.Random.Between(500, 1_500));
        }

        times.Sort();
        Console.WriteLine($"time from a kill until all nodes know, mean of {trials}: {times.Average(t => (double)t):0} ms");
        Report("time from a kill until all nodes know, worst", times[^1], 5_000);
        if (sim.FalseDeaths > 0)
        {
            _failures.Add($"{sim.FalseDeaths} false deaths while killing");
        }
    }

    private void Loss()
    {
        foreach (var loss in new[] { 0.0, 0.1, 0.3 })
        {
            using var sim = Whole(loss);
            var before = sim.Nodes.Sum(n => n.BytesOut);
            sim.Run(600_000);
            var rate = (sim.Nodes.Sum(n => n.BytesOut) - before) / 600.0 / nodes;
            Console.WriteLine($"{loss:0%} loss: {rate:0} bytes per node and second");
            False($"false deaths in 10 minutes at {loss:0%} loss", sim);
            if (!IsWhole(sim, nodes) && loss < 0.2)
            {
                _failures.Add($"views are not complete after {loss:0%} loss");
            }
        }
    }

    private void Blocked()
    {
        using var sim = Whole();
        var picked = new HashSet<SimNode>();
        while (picked.Count < nodes / 4)
        {
            picked.Add(Pick(sim));
        }

        foreach (var node in picked)
        {
            sim.Block(node, 16_000);
        }

        sim.Run(16_000);
        var back = sim.RunUntil(() => IsWhole(sim, nodes), 60_000);
        sim.Run(30_000);
        False("false deaths while a quarter is stopped for 16 s", sim);
        Report("all back after the pause", back, 10_000);
    }

    private void Partition()
    {
        Part(60, "a minute");
        // Longer than dead nodes are remembered. So the halves find each other only through the addresses that peer sampling has kept.
        Part((options.TombstoneMs / 1_000) + 300, $"{(options.TombstoneMs / 60_000) + 5} minutes");
    }

    private void Part(int seconds, string howLong)
    {
        using var sim = Whole();
        for (var i = 0; i < nodes; i++)
        {
            sim.Nodes[i].Side = i % 2;
        }

        sim.IsCut = true;
        var apart = sim.RunUntil(() => sim.Nodes.TrueForAll(n => n.Node.Count == (nodes + 1 - n.Side) / 2), 60_000);
        Report("two halves cut apart, each sees itself", apart, 60_000);
        sim.Run(((ulong)seconds * 1_000) - Math.Min(apart ?? 60_000, 60_000));
        sim.Nodes.ForEach(n => n.Side = 0);
        sim.IsCut = false;
        var before = sim.FalseDeaths;
        Report(
            $"halves cut for {howLong}, healed: one complete view",
            sim.RunUntil(() => IsWhole(sim, nodes), 120_000),
            seconds <= 60 ? 10_000UL : 60_000UL
        );
        sim.Run(20_000);
        if (!IsWhole(sim, nodes) || sim.FalseDeaths != before)
        {
            _failures.Add("the views did not stay complete after healing");
        }
    }

    private void Churn()
    {
        using var sim = Whole();
        var next = nodes;
        var interval = 600_000UL / (ulong)nodes;
        var memory = new List<long>();
        for (var minute = 0; minute < 60; minute++)
        {
            for (var i = 0; i < nodes / 10; i++)
            {
                Pick(sim).IsRunning = false;
                sim.Start(next++, Pick(sim).Number);
                sim.Run(interval);
            }

            if (minute % 10 == 9)
            {
                memory.Add(GC.GetTotalMemory(forceFullCollection: true) >> 20);
            }
        }

        sim.Run(10_000);
        False("false deaths in an hour in which a tenth of the nodes is replaced each minute", sim);
        Console.WriteLine($"MiB in use every ten minutes: {string.Join(' ', memory)}");
        Measurements.Add(new Measurement("memory after 20 minutes of it, and after 60", $"{memory[1]} and {memory[^1]} MiB", "flat"));
        if (!IsWhole(sim, nodes))
        {
            _failures.Add("views are not complete after churn");
        }

        // The first measurement is taken before any record has expired.
        if (memory[^1] > memory[1] + (memory[1] / 4) + 1)
        {
            _failures.Add("memory grows under churn");
        }
    }

    private static SimNode Pick(Simulation sim)
    {
        while (true)
        {
            var node = sim.Nodes[(int)sim.Random.Below((ulong)sim.Nodes.Count)];
            if (node.IsRunning && node.Number != 0)
            {
                return node;
            }
        }
    }

    private ulong LimitMs(ulong at48, ulong at100, ulong at250, ulong more) =>
        nodes <= 48 ? at48
        : nodes <= 100 ? at100
        : nodes <= 250 ? at250
        : more;

    private void Report(string what, ulong? took, ulong limit)
    {
        var value = took is null or 99_999 ? "never" : $"{took / 1_000.0:0.00} s";
        Console.WriteLine($"{what}: {value} (limit {limit / 1_000.0:0.##} s)");
        Measurements.Add(new Measurement(what, value, $"{limit / 1_000.0:0.##} s"));
        if (took is null || took > limit)
        {
            _failures.Add(what);
        }
    }

    private void False(string what, Simulation sim)
    {
        Console.WriteLine($"{what}: {sim.FalseDeaths}");
        Measurements.Add(new Measurement(what, $"{sim.FalseDeaths}", "0"));
        if (sim.FalseDeaths > 0)
        {
            _failures.Add(what);
        }
    }
}
