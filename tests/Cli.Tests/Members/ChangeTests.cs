using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Http;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Tests.Members;

/// <summary>An operator asks real nodes what a change would do, with ww and over HTTP.</summary>
[Long]
public sealed class ChangeTests(ServedNode served) : IClassFixture<ServedNode>
{
    private static readonly byte[] s_service = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "service.wasm"));

    [Fact]
    public async Task The_dry_run_of_a_deletion_names_the_loss_and_deletes_nothing()
    {
        var (session, node) = (served.Session, served.Node);
        await session.Keys.PutAsync("a/key", "four"u8.ToArray());
        var jobs = await session.Queues.OpenAsync("jobs");
        await jobs.PublishAsync("one"u8.ToArray());
        await jobs.PublishAsync("later"u8.ToArray(), new() { Delay = TimeSpan.FromDays(1) });
        await session.Recurring.SetAsync(
            new()
            {
                Name = "leap",
                Queue = "jobs",
                Cron = "0 3 29 2 *",
            }
        );
        var blob = await session.Blobs.CacheAsync(new MemoryStream([1, 2]));
        await session.Blobs.PinAsync(blob, 1);
        var crawl = await session.Crawls.StartAsync(new(["http://127.0.0.1:9/"]));
        await session.Crawls.CancelAsync(crawl);
        await session.Programs.StartAsync(new("job"), s_service);

        (string Command, string Route, string Says)[] all =
        [
            ("kv rm a/key", "key/delete?name=a/key", "key 'a/key' is deleted, with 4 bytes"),
            ("kv rm absent", "key/delete?name=absent", "no effects"),
            ("queue drop jobs 1", "queue/drop?name=jobs&offset=1", "message 1 of queue 'jobs' is lost: delayed, 5 bytes"),
            ("queue drop jobs 2", "queue/drop?name=jobs&offset=2", "no effects"),
            ("queue purge jobs", "queue/purge?name=jobs", "has 2 messages"),
            ("queue rm jobs", "queue/delete?name=jobs", "the change is refused without --yes"),
            ("queue rm jobs", "queue/delete?name=jobs", "recurring publish 'leap' loses its queue"),
            ($"blob rm {blob}", $"blob/remove?id={blob}", "is deleted from all nodes, with 2 bytes"),
            ($"crawl rm {crawl}", $"crawl/delete?id={crawl}", "is deleted with"),
            ("program rm job", "detached/remove?name=job", "program 'job' ends"),
            ("machine rm absent", "machine/remove?name=absent", "no effects"),
        ];
        foreach (var (command, route, says) in all)
        {
            Assert.Contains(says, await DryRunAsync(node, command, route), StringComparison.Ordinal);
        }

        var removal = await DryRunAsync(node, $"member remove {node.Peer}", $"members/{node.Peer}/remove");
        Assert.EndsWith("the change is refused\n", removal, StringComparison.Ordinal);
        Assert.NotNull(await session.Keys.GetAsync("a/key"));
        Assert.Equal(2UL, (await jobs.StatsAsync()).Open);
        Assert.Contains(blob, (await session.Blobs.ListAsync()).Select(static one => one.Cid));
        Assert.Single(await session.Crawls.ListAsync());
        var module = Assert.Single(await session.Programs.ListAsync()).Spec.Module;
        (await RunAsync(node, $"blob rm {module} --dry-run")).Refused(1, "is the module of a detached program");
        await ServedNode.ExpectAsync(400, node, "POST /api/dry-run/blob/remove?id=x");

        // A command that names the one item to remove needs no confirmation flag.
        foreach (var command in (string[])["kv rm a/key", "queue drop jobs 1", $"blob rm {blob}", $"crawl rm {crawl}"])
        {
            Assert.Empty((await RunAsync(node, command)).Succeeded().Error);
        }

        Assert.Null(await session.Keys.GetAsync("a/key"));
        Assert.Equal(1UL, (await jobs.StatsAsync()).Open);
        Assert.Empty(await session.Crawls.ListAsync());
    }

    [Fact]
    public async Task A_drain_moves_the_vote_and_the_programs_and_names_an_attached_process()
    {
        using var trio = await Trio.StartAsync();
        using var folder = new Folder();
        using var spare = new WwNode("spare", folder.FullPath, trio.Nodes[0].Address);
        await spare.StartAsync(null, "--http", "http://127.0.0.1:0");
        var old = trio.Nodes[1];
        var name = NameOf(old);
        await using var client = await WetwareClient.ConnectAsync([old.Address], new() { Timeout = Patience.Limit });
        await client.Session.Programs.StartAsync(new("pinned") { Node = old.Peer }, s_service);
        await client.Session.Programs.WhenStartedAsync("pinned");
        using var process = await client.Session.Processes.StartAsync(s_service, new());
        await Patience.Until(spare.StatusAsync, static status => status is { IsReady: true, Learners.Length: 1 }, "the spare");

        var replacement = await DryRunAsync(spare, $"member replace {name}", $"members/{name}/replace");
        Assert.Contains($"member {NameOf(spare)} takes the vote of member {name}", replacement, StringComparison.Ordinal);
        var plan = await DryRunAsync(spare, $"member drain {name}", $"members/{name}/drain");
        Assert.Contains($"the vote of member {name} in group 1 moves", plan, StringComparison.Ordinal);
        Assert.Contains("program 'pinned' restarts on another node", plan, StringComparison.Ordinal);
        Assert.DoesNotContain(await client.Session.Members.ListAsync(), static member => member.IsDrained);

        var drain = await RunAsync(spare, $"member drain {name}");
        Assert.Equal((1, ""), (drain.Code, drain.Error));
        Assert.Contains(
            $"process {process.Pid} on member {name} is attached",
            Assert.Single(drain.OutputLines.Skip(1)),
            StringComparison.Ordinal
        );
        await process.KillAsync();
        await process.WaitAsync();
        Assert.Equal($"{name} is drained, and has nothing left\n", (await RunAsync(spare, $"member drain {name}")).Succeeded().Output);

        Assert.DoesNotContain(
            "critical",
            await DryRunAsync(spare, $"member remove {name}", $"members/{name}/remove"),
            StringComparison.Ordinal
        );
        (await RunAsync(spare, $"member remove {name}")).Succeeded();
        old.Kill();
        await Patience.Until(() => RunAsync(spare, "program ls"), static ran => ran.Output.Contains("running"), "the moved program");
        Assert.Equal(3, (await spare.StatusAsync())!.Voters.Length);
    }

    [Fact]
    public async Task A_recovery_dates_each_folder_and_refuses_that_of_a_removed_member()
    {
        using var trio = await Trio.StartAsync();
        var (member, removed) = (trio.Nodes[0], trio.Nodes[2]);
        (await RunAsync(removed, "kv put early 1")).Succeeded();
        (await RunAsync(member, $"member remove {removed.Peer}")).Succeeded();
        await Patience.Until(removed.StatusAsync, static status => status?.Note.Contains("removed this node") == true, "the removal");
        (await RunAsync(member, "kv put late 1")).Succeeded();
        Assert.All(trio.Nodes, static node => node.Kill());

        (await Ww.RunAsync("recover", "--data", removed.Data, "--yes")).Refused(1, "a member that was removed", "--force");
        var plan = (
            await Ww.RunAsync("recover", "--data", removed.Data, "--with", member.Data, "--with", removed.Data + "/", "--dry-run")
        ).Succeeded();
        var ends = plan.OutputLines.Where(static line => line.Contains(" ends with entry ", StringComparison.Ordinal)).ToList();
        Assert.Equal(2, ends.Count);
        Assert.All(ends, static line => Assert.Matches(@"\(20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d", line));
        Assert.Contains($"entries behind {member.Data}", ends[0], StringComparison.Ordinal);
        Assert.Contains($"group 1 continues from {member.Data}, and loses what was written after", plan.Output, StringComparison.Ordinal);
    }

    private static string NameOf(WwNode node) => NodeName.Of(PeerId.Parse(node.Peer));

    private static Task<Ended> RunAsync(WwNode node, string command) =>
        Ww.RunAsync([.. command.Split(' '), "--join", node.Address, "--timeout", "60"]);

    /// <summary>Returns the text of a dry run, which has the same effects as its route.</summary>
    private static async Task<string> DryRunAsync(WwNode node, string command, string route)
    {
        var text = (await RunAsync(node, $"{command} --dry-run")).Succeeded();
        var effects = JsonNode.Parse(await ServedNode.ExpectAsync(200, node, $"POST /api/dry-run/{route}"))!["effects"]!.AsArray();
        Assert.Equal(Math.Max(1, effects.Count) + 1, text.OutputLines.Count);
        Assert.All(effects, effect => Assert.Contains((string)effect!["message"]!, text.Output, StringComparison.Ordinal));
        return text.Output;
    }
}
