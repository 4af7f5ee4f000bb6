using Wetware.Tooling;

// One line per area: its command, and the arguments of its smoke runs.
Area[] areas =
[
    new(Wetware.Bench.Service.ServiceBench.Command(), "ww channel --smoke") { HasOwnNetwork = true },
    new(Wetware.Bench.Service.LimitBench.Command(), "--seconds 2"),
    new(Wetware.Bench.Wide.WideBench.Command(), "--smoke"),
    new(Wetware.Bench.Capnp.AddressBookBench.Command(), "--smoke"),
    new(Wetware.Bench.Raft.RaftBench.Command(), "--smoke"),
    new(Wetware.Bench.StateMachines.MachineBench.Command(), "--smoke"),
    new(Wetware.Bench.StateMachines.RecordBench.Command(), "--keys 60000"),
    new(Wetware.Bench.Queue.CatchUpBench.Command(), "--mebibytes 100"),
    new(Wetware.Bench.Membership.MembershipBench.Command(), "--smoke"),
    new(Wetware.Bench.Start.StartBench.Command(), "--smoke"),
    new(Wetware.Bench.Footprint.FootprintBench.Command(), "--smoke"),
    new(Wetware.Bench.Clusters.ClusterBench.Command(), "--smoke") { HasOwnNetwork = true },
    new(Wetware.Bench.Clusters.DeadlineBench.Command(), "--smoke"),
    new(Wetware.Bench.Brokers.BrokerBench.Command(), "ww floor secure-floor --smoke --metrics"),
    new(Wetware.Bench.Brokers.LatencyBench.Command(), "ww --smoke"),
    new(Wetware.Bench.Baselines.CompareBench.Command(), "keys follower-traced --smoke", "batch --backlog 2000 --smoke"),
    new(Wetware.Bench.Growth.KeysBench.Command(), "ww --keys 10000"),
    new(Wetware.Bench.Growth.SoakBench.Command(), "--minutes 0.05"),
    new(Wetware.Bench.Lifecycle.ColdBench.Command(), "ww --smoke"),
    new(Wetware.Bench.Lifecycle.FailoverBench.Command(), "ww --kills 1 --warm-up 0"),
    new(Wetware.Bench.Lifecycle.IdleBench.Command(), "ww --smoke"),
    new(Wetware.Bench.Brokers.HttpBench.Command(), "--smoke"),
    new(Wetware.Bench.Embedding.EmbedBench.Command(), "--smoke"),
    new(Wetware.Bench.Embedding.LockBench.Command(), "--smoke"),
    new(Wetware.Bench.Grains.GrainBench.Command(), Wetware.Bench.Brokers.Servers.IsInstalled("redis-server") ? ["--smoke"] : []),
    new(Wetware.Bench.Buses.WolverineBench.Command()),
    new(Wetware.Bench.Groups.GroupBench.Command(), "placement --smoke"),
    new(Wetware.Bench.Queue.QueueBench.Command(), "--smoke"),
    new(Wetware.Bench.Rpc.Driver.Command(), "smoke") { Full = "compare" },
    new(Wetware.Bench.Rpc.GrpcRival.GrpcBench.Command(), "--smoke") { HasOwnNetwork = true },
    new(Wetware.Bench.Crawls.CrawlBench.Command(), "--pages 200 --runs 1"),
    new(Wetware.Bench.Crawls.ScrapeBench.Command(), Directory.Exists(Wetware.Bench.Crawls.ScrapeBench.Manual) ? ["--pages 50 --list"] : []),
    new(Wetware.Bench.Crawls.FrontierBench.Command(), "--urls 20000 --hosts 100 --cancel"),
    new(Wetware.Bench.Crawls.LargeCrawlBench.Command()),
    new(Wetware.Bench.Crawls.FirstPageBench.Command(), "--delayed 1 --silent 1 --runs 1"),
    new(Wetware.Bench.Log.LogBench.Command(), "--smoke"),
    new(Wetware.Bench.Checker.CheckerBench.Command(), "--smoke"),
    new(Wetware.Bench.Checker.SimulatorBench.Command(), "--runs 1"),
    new(Wetware.Bench.Pages.LinkBench.Command(), "--smoke"),
    new(Wetware.Bench.Wasm.WasmBench.Command(), "--smoke"),
    new(Wetware.Bench.Wasm.SingletonBench.Command(), "--kills 1 --ttl 2"),
    // Finalizers allocate after each full collection, the more the more areas have run. BenchmarkDotNet would count that.
    new(Wetware.Bench.Suites.Suites.Command(), "--smoke") { HasOwnProcess = true },
    new(Wetware.Bench.Suites.CoreBench.Command(), "--smoke") { HasOwnProcess = true },
];

return Areas.Run(
    "Measures Wetware, and compares it with other installed implementations.",
    [
        new(Wetware.Bench.Brokers.BrokerBench.QuickCommand(), "--smoke"),
        .. areas,
        new(Wetware.Bench.Pages.ContentLibraries.Command()),
        new(Wetware.Bench.Reports.AllBench.Command(areas)),
        new(Wetware.Bench.Reports.PublishBench.Command(areas)),
    ],
    args
);
