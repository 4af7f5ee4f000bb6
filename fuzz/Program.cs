using Wetware.Tooling;

// One line for each area: its command, and the arguments of its smoke runs.
Area[] areas =
[
    new(Wetware.Fuzz.MembershipArea.Command(), "--seed 1 --nodes 48 --scenario kill") { IsSimulated = true },
    new(Wetware.Fuzz.Capnp.CapnpFuzz.Command(), "--cases 3000", "--canary --cases 100") { IsSimulated = true },
    new(Wetware.Fuzz.Queue.QueueFuzz.Command(), "--runs 20", "--canary --runs 5") { IsSimulated = true },
    new(Wetware.Fuzz.Crawler.CrawlerFuzz.Command(), "--cases 2000"),
    new(Wetware.Fuzz.LogArea.Command(), "--seed 1 --cases 500") { IsSimulated = true },
    new(Wetware.Fuzz.RaftArea.Command(), "smoke --seed 1") { IsSimulated = true },
    new(Wetware.Fuzz.EndToEnd.ClusterFuzz.Detached(), "--seed 6 --runs 1") { IsSimulated = true },
    new(Wetware.Fuzz.EndToEnd.ClusterFuzz.Command(), "--seed 1 --runs 3") { IsSimulated = true },
    new(Wetware.Fuzz.LedgerArea.Command(), "--seed 1 --scenarios 20") { IsSimulated = true },
    new(Wetware.Fuzz.GroupArea.Command(), "--seed 1 --runs 1") { IsSimulated = true },
    new(
        Wetware.Fuzz.Processes.OperatorFuzz.Command(
            Wetware.Fuzz.Rollouts.DeployFuzz.Command(),
            Wetware.Fuzz.Rollouts.RestartFuzz.Command()
        ),
        "--seed 1 --minutes 0.2",
        "growth --members 3 --seed 1"
    )
    {
        HasOwnNetwork = true,
    },
    new(Wetware.Fuzz.Hostile.HostileFuzz.Command(), "--seed 1 --each 0.2") { HasOwnNetwork = true },
    new(Wetware.Fuzz.Programs.LinearizabilityFuzz.Command(), "--seed 1 --cases 60") { IsSimulated = true },
    new(Wetware.Fuzz.Mutants.MutantFuzz.Command(), "smoke") { IsSimulated = true },
    new(Wetware.Fuzz.Wasm.WasmFuzz.Command(), "--modules 150 --mutants 1500") { IsSimulated = true },
    new(Wetware.Fuzz.Rpc.RpcFuzz.Command(), "vats --cases 400", "vats --canary", "frames --sessions 100"),
    new(Wetware.Fuzz.Schedules.ScheduleFuzz.Command(), "--seed 1 --schedules 200", "--canary --scenario reused --seed 1")
    {
        IsSimulated = true,
    },
];

// "copies" is the deprecated name of a run with only deployments.
if (args is ["copies", .. var options])
{
    args = ["cluster", "--faults", "Operator", .. options];
}

// "clients" is the deprecated name of one drill. Its count of faults is taken as that of runs.
if (args is ["clients", .. var counts])
{
    args =
    [
        "cluster",
        "--drills",
        "Transactions",
        .. counts.Select(static one => one.Replace("--faults", "--runs", StringComparison.Ordinal)),
    ];
}

return Areas.Run("Looks for what breaks Wetware: simulations, hostile input and planted bugs. Every run prints its seed.", areas, args);
