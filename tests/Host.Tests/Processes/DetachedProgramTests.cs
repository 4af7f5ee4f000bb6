using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Tests.Admission;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Processes;

[Long]
public sealed class DetachedProgramTests
{
    private static readonly byte[] s_service = Roms.Load("service");

    [Fact]
    public async Task A_program_keeps_its_folder_anchor_and_name_through_kills_updates_and_restarts_of_its_node()
    {
        await using var cluster = await TestCluster.StartAsync();
        var (session, programs, node) = (cluster.Session, cluster.Session.Programs, cluster.Nodes[0]);
        var spec = new ProgramSpec("a")
        {
            Arguments = ["count"],
            FolderBytes = 1 << 20,
            Anchor = "jobs/a",
            Node = NodeName.Of(node.Peer),
        };
        await programs.StartAsync(spec, s_service);
        await programs.StartAsync(spec, s_service);
        await SaysAsync(programs, "a", "run 1");
        using (var anchor = await session.Anchors.LoadAsync($"/{node.Peer}/jobs/a"))
        {
            await anchor.Process!.KillAsync();
        }

        await SaysAsync(programs, "a", "was killed\nrun 2");
        await programs.UpdateAsync("a", static old => old with { FolderBytes = 2 << 20 }, Roms.Padded(s_service, 600_000));
        await SaysAsync(programs, "a", "run 3");
        var module = Assert.Single(await session.Blobs.ListAsync()).Cid;
        await RefusedAsync(session.Blobs.RemoveAsync(module), "module of a detached program");

        node = await cluster.RestartAsync(node);
        await SaysAsync(programs, "a", "run 4");
        var instance = await UntilAsync(programs, "a", one => one.Process.Node == node.Server);
        await Eventually.TrueAsync(async () => await session.Names.GetAsync("a") == instance.Process);

        Assert.True(await programs.RemoveAsync("a"));
        Assert.Empty(await session.Blobs.ListAsync());
        await Eventually.TrueAsync(async () =>
            (await node.Session.Anchors.ListAsync($"/{node.Peer}")).Count == 0 && await session.Names.GetAsync("a") is null
        );
        await programs.StartAsync(spec, s_service);
        await SaysAsync(programs, "a", "run 1");
    }

    /// <summary>The client that has started it had a key for one run, and no certificate or that of the earlier secret.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("0123456789abcdefghijklmnopqrstuv")]
    public async Task A_program_goes_on_when_its_cluster_gets_a_new_secret(string? before)
    {
        await using var cluster = new TestCluster();
        cluster[0] = await WetwareNode.StartAsync(cluster.Options(0) with { Secret = before });
        await using (var client = await WetwareClient.ConnectAsync(cluster.Addresses, new() { Secret = before, IsIsolated = true }))
        {
            await client.Session.Programs.StartAsync(new("a") { Arguments = ["count"], FolderBytes = 1 << 20 }, s_service);
            await SaysAsync(client.Session.Programs, "a", "run 1");
        }

        await cluster[0].DisposeAsync();
        cluster[0] = await WetwareNode.StartAsync(cluster.Options(0) with { Secret = ClusterSecret.Generate() });
        await SaysAsync(cluster[0].Session.Programs, "a", "run 2");
    }

    [Fact]
    public async Task The_restart_policy_decides_and_a_crash_loop_is_a_condition()
    {
        await using var cluster = await TestCluster.StartAsync();
        var programs = cluster.Session.Programs;
        await programs.StartAsync(
            new("done")
            {
                Arguments = ["exit", "0"],
                Restart = ProgramRestart.OnFailure,
                Count = 1,
            },
            Roms.Worker
        );
        await programs.StartAsync(new("failed") { Arguments = ["exit", "3"], Restart = ProgramRestart.Never }, Roms.Worker);
        await UntilAsync(programs, "done", static one => one.State == ProgramState.Completed);
        await UntilAsync(programs, "failed", static one => one is { State: ProgramState.Failed, Reason: "exited with code 3" });

        var node = await cluster.RestartAsync(cluster.Nodes[0]);
        await programs.StartAsync(new("loop") { Arguments = ["trap"] }, Roms.Worker);
        await Eventually.TrueAsync(() =>
            node.Conditions.Any(static one => one is { Kind: ConditionKind.ProgramCrashLoop, Subject.Name: "loop" })
        );
        await programs.RemoveAsync("loop");
        await Eventually.TrueAsync(() => node.Conditions.All(static one => one.Kind != ConditionKind.ProgramCrashLoop));
        Assert.All(await programs.ListAsync(), static one => Assert.Equal(0, one.Instances[0].Restarts));
    }

    [Fact]
    public async Task Bad_programs_are_refused_and_a_full_folder_harms_no_other()
    {
        await using var cluster = new TestCluster(new() { Processes = new() { FolderBytesMax = 128 << 10 } });
        await using var node = await cluster.StartClosedAsync("one");
        await node.WhenReadyAsync();
        var programs = node.Session.Programs;
        var foreign = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(s_service).Replace("fd_write", "fd_wrote"));
        await RefusedAsync(programs.StartAsync(new("a"), s_service.AsMemory(0, 999)), "the module was rejected");
        await RefusedAsync(programs.StartAsync(new("a"), foreign), "fd_wrote");
        await RefusedAsync(programs.StartAsync(new("a") { Query = "WHERE zone=moon" }, s_service), "selects no peer");
        await RefusedAsync(programs.StartAsync(new("a") { Grants = ["queus"] }, s_service), "no service 'queus'");
        await RefusedAsync(programs.StartAsync(new("../a"), s_service), "the name of a program");
        await RefusedAsync(programs.StartAsync(new("a") { Count = -1 }, s_service), "the count");
        Assert.Empty(await programs.ListAsync());
        Assert.Empty(await node.Session.Blobs.ListAsync());

        await programs.StartAsync(new("a") { Arguments = ["exceed"], FolderBytes = 64 << 10 }, s_service);
        await RefusedAsync(programs.StartAsync(new("a"), s_service), "already another program");
        const string Full = "ww: the private folder is full (64KiB)\n";
        await SaysAsync(
            programs,
            "a",
            $"{Full}15 blocks, full\n-1 -1 -1 -1\n{Full}0 blocks, full\n{Full}15 blocks, full\n{Full}15 blocks, full\n"
        );
        await Eventually.TrueAsync(() => node.Conditions.Any(static one => one.Kind == ConditionKind.ProgramFolderFull));
        await programs.StartAsync(new("b") { Arguments = ["count"], FolderBytes = 16 << 10 }, s_service);
        await SaysAsync(programs, "b", "run 1");
        await programs.StartAsync(new("c") { Arguments = ["count"], FolderBytes = 64 << 10 }, s_service);
        await SaysAsync(programs, "c", "no room for a private folder");
        await programs.RemoveAsync("a");
        await SaysAsync(programs, "c", "run 1");
    }

    [Fact]
    public async Task A_program_follows_the_rights_and_the_quota_of_its_owner()
    {
        const string Policy = "[role.shop]\ndetach = true\nprocesses = { count-max = 1 }\n";
        await using var cluster = new TestCluster();
        await using var node = await cluster.StartClosedAsync("one");
        await node.WhenReadyAsync();
        var (programs, identity) = (node.Session.Programs, cluster.Identity("owner", "shop"));
        var beats = await node.Session.Queues.OpenAsync("beats");
        await node.Session.Members.SetPolicyAsync(Policy + "queues = true\n");
        await Eventually.TrueAsync(async () => (await node.Session.Members.GetPolicyAsync()).Text.Length > 0);
        await using (var owner = await ClosedNodes.ConnectAsync(node, identity.File))
        {
            await RefusedAsync(owner.Session.Programs.StartAsync(new("a") { Grants = ["pubsub"] }, s_service), "'pubsub' is not granted");
            await owner.Session.Programs.StartAsync(new("a") { Arguments = ["beat"], Grants = ["queues"] }, s_service);
            await Eventually.TrueAsync(async () => (await beats.StatsAsync()).Accepted > 0);
            await RefusedAsync(owner.Session.Programs.StartAsync(new("b"), s_service), "run 1 processes");
            await RefusedAsync(owner.Session.Processes.StartAsync(s_service, new()), "run 1 processes");
        }

        await using (var other = await ClosedNodes.ConnectAsync(node, cluster.Identity("other", "shop").File))
        {
            Assert.Empty(await other.Session.Programs.ListAsync());
            await RefusedAsync(other.Session.Programs.RemoveAsync("a"), "another account");
            await RefusedAsync(other.Session.Programs.TailAsync("a", new()), "no detached program");
        }

        await node.Session.Members.SetPolicyAsync(Policy);
        await SaysAsync(programs, "a", "'queues' is not granted");
        await programs.UpdateAsync("a", static spec => spec with { Arguments = [] });
        await UntilAsync(programs, "a", static one => one.State == ProgramState.Running);
        await node.Session.Members.RevokeAsync(MembershipCertificate.Revoke(cluster.Authority, "ww", identity.Peer));
        await UntilAsync(programs, "a", static one => one.State == ProgramState.Blocked && one.Reason.Contains("revoked"));
        Assert.Empty(await node.Session.Processes.ListAsync());
        await programs.AdoptAsync("a");
        await UntilAsync(programs, "a", static one => one.State == ProgramState.Running);
    }

    [Fact]
    public async Task A_program_grants_a_detached_one_no_more_than_it_has()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, cluster.ClientOptions);
        var limited = await client.OpenSessionAsync(["detach=own/*", "processes", "queues.publish=orders/*", "pubsub"]);
        Assert.Contains("'pubsub' is not granted to this program", await RunAsync("detach", "own/a", "pubsub"));
        Assert.Contains("not among the grants", await RunAsync("detach", "own/a", "queues.publish=o*"));
        Assert.Contains("'detach.write=b' is not granted", await RunAsync("detach", "b"));
        Assert.Empty(await RunAsync("detach", "own/a", "all"));
        var started = await cluster.Session.Programs.WhenStartedAsync("own/a");
        Assert.Equal(["queues.publish=orders/*", "processes", "detach.read=own/*", "detach.write=own/*"], started.Spec.Grants);
        Assert.Equal(ProgramState.Running, started.Instances[0].State);
        Assert.Empty(await RunAsync("remove", "own/a"));
        Assert.Empty(await cluster.Session.Programs.ListAsync());

        async Task<string> RunAsync(params string[] arguments)
        {
            using var error = new MemoryStream();
            using var process = await client.Session.Processes.StartAsync(
                s_service,
                new(arguments)
                {
                    Session = limited,
                    Grant = ["detach", "processes", "queues"],
                    Error = error,
                }
            );
            await process.WaitAsync();
            return Encoding.UTF8.GetString(error.ToArray());
        }
    }

    [Fact]
    public async Task The_kit_for_C_passes_values_through_anchors_and_channels()
    {
        await using var cluster = await TestCluster.StartAsync();
        using var program = await Dialogue.StartAsync(cluster.Nodes[0], "service", "values", $"/{cluster.Nodes[0].Peer}/box");
        Assert.Equal("0 1 0 one 1 0 two -1", await program.ReadAsync());
    }

    [Fact]
    public async Task The_guide_starts_a_singleton_and_scales_it()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (session, bytecode) = (cluster.Session, s_service);

        await session.Programs.StartAsync(new ProgramSpec("indexer") { Count = 1, Grants = ["queues=pages/*"] }, bytecode);
        await session.Programs.UpdateAsync("indexer", spec => spec with { Count = 4 });
        var status = await session.Programs.WhenStartedAsync("indexer");

        Assert.Equal(4, status.Instances.Count(static one => one.State == ProgramState.Running));
        Assert.Distinct(status.Instances.Select(static one => one.FencingToken));
    }

    private static async Task RefusedAsync(Task call, string reason) =>
        Assert.Contains(reason, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Message);

    private static Task<ProgramInstance> UntilAsync(ProgramClient programs, string name, Func<ProgramInstance, bool> holds) =>
        Eventually.ReturnsAsync(async () => (await programs.GetAsync(name)).Instances[0], holds);

    private static Task<string> SaysAsync(ProgramClient programs, string name, string text) =>
        Eventually.ReturnsAsync(
            async () => Encoding.UTF8.GetString(await programs.TailAsync(name, (await programs.WhenStartedAsync(name)).Instances[0])),
            output => output.Contains(text)
        );
}
