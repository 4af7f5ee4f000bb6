using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Http;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Tests.Habits;

/// <summary>What users expect of any command-line tool.</summary>
[Long]
public sealed class HabitTests(ServedNode served) : IClassFixture<ServedNode>
{
    private const string Nowhere = "/ip4/127.0.0.1/tcp/1";

    [Fact]
    public async Task A_node_has_one_name_everywhere()
    {
        var name = NodeName.Of(served.Session.Peer);
        string[] texts =
        [
            (await RunAsync("ls", "WHERE", $"name={name}")).Output,
            (await RunAsync("ls", "WHERE", $"name={name[..4]}")).Output,
            (await RunAsync("anchor", "ls")).Output,
            (await RunAsync("status")).Output,
            (await RunAsync("member", "ls")).Output,
            await ServedNode.ExpectAsync(200, served.Node, "GET /metrics"),
            served.Node.Log.ToString(),
        ];
        Assert.All(texts, text => Assert.Matches($@"\b{name}\b", text));
        (await RunAsync("anchor", "get", $"/{name}/absent")).Refused(4, "has no value");
        (await RunAsync("ls", "WHERE", "zoen=a b")).Refused(4, "no node has the label 'zoen'; did you mean 'zone'?");
    }

    [Fact]
    public async Task Each_list_of_nodes_has_all_ids_in_JSON()
    {
        var (session, member) = (served.Session, (await served.Session.StatusAsync())[0].Node);
        using var watch = new WwWatch("ls", "--json", "--watch", "--join", served.Node.Address);
        string[] lines =
        [
            await watch.SaysAsync("{", "present"),
            (await RunAsync("ls", "--json")).Output,
            (await RunAsync("status", "--json")).Output,
            (await RunAsync("member", "ls", "--json")).Output,
        ];
        Assert.All(lines.Select(static line => JsonNode.Parse(line)!), ids =>
            Assert.Equal(
                $"{NodeName.Of(session.Peer)} {session.Peer} {member.ToFullString()} {session.Server}",
                $"{ids["name"]} {ids["peer"]} {ids["node"]} {ids["server"]}"
            )
        );
    }

    [Fact]
    public async Task A_name_is_an_argument_wherever_a_node_is_meant()
    {
        var name = NodeName.Of(served.Session.Peer);
        (await RunAsync("member", "transfer", $"/{name}")).Succeeded();
        (await RunAsync("member", "add", name[..4])).Succeeded();
        (await RunAsync("anchor", "get", $"/{name[..4]}/absent")).Refused(4, "has no value");
        (await RunAsync("anchor", "get", $"/{name[..3]}/absent")).Refused(4, "there is no node");
        (await RunAsync("registry", "put", "boss", "99", "--node", name)).Refused(4, "process 99");
        (await RunAsync("registry", "get", "boss")).Refused(4, "there is no name 'boss'");
    }

    [Fact]
    public async Task The_first_death_of_a_node_can_be_seen_as_an_increase() =>
        Assert.Contains("event=\"died\"} 0\n", await ServedNode.ExpectAsync(200, served.Node, "GET /metrics"), StringComparison.Ordinal);

    [Fact]
    public void A_log_line_in_JSON_has_its_time() =>
        Assert.Contains("{\"Timestamp\":\"", served.Node.Log.ToString(), StringComparison.Ordinal);

    [Fact]
    public async Task A_context_replaces_the_address_and_a_flag_replaces_the_context()
    {
        using var folder = new Folder();
        (string, string)[] home = [("XDG_CONFIG_HOME", folder.FullPath)];
        var secret = Core.Files.SecretFiles.FindOwn()!.Source;
        (await Ww.RunAsync(home, "context", "add", "lab", "--join", served.Node.Address, "--secret-file", secret)).Succeeded();
        (await Ww.RunAsync(home, "context", "use", "../lab")).Refused(2, "the name of a context");
        (await Ww.RunAsync([.. home, ("WW_JOIN", Nowhere)], "health", "--context", "lab")).Succeeded();
        (await Ww.RunAsync(home, "context", "use", "lab")).Succeeded();
        Assert.Equal("ready\n", (await Ww.RunAsync(home, "health")).Succeeded().Output);
        Assert.Equal(3, (await Ww.RunAsync(home, "health", "--join", Nowhere)).Code);
    }

    [Fact]
    public async Task A_missing_file_is_noticed_before_the_cluster_is_dialled() =>
        (await Ww.RunAsync("queue", "pub", "a", "--file", "absent.bin", "--join", Nowhere)).Refused(4, "absent.bin does not exist");

    [Fact]
    public async Task A_watched_list_shows_a_change()
    {
        await served.Session.Keys.PutAsync("k", "one"u8.ToArray());
        using var watch = new WwWatch("kv", "ls", "--watch", "--join", served.Node.Address);
        await watch.SaysAsync("k", "one");
        await served.Session.Keys.PutAsync("k", "two"u8.ToArray());
        await watch.SaysAsync("k", "two");
        Assert.Equal(0, await watch.InterruptAsync());
    }

    [Fact]
    public async Task A_list_without_a_cluster_can_be_watched()
    {
        using var folder = new Folder();
        var start = Ww.StartInfo(["context", "ls", "--watch"]);
        start.Environment["XDG_CONFIG_HOME"] = folder.FullPath;
        using var watch = new WwWatch(start);
        foreach (var name in new[] { "first", "second" })
        {
            (await Ww.RunAsync([("XDG_CONFIG_HOME", folder.FullPath)], "context", "add", name, "--join", Nowhere)).Succeeded();
            await watch.SaysAsync($"  {name}", Nowhere);
        }
    }

    [Fact]
    public async Task Every_list_has_the_option_to_watch()
    {
        var pages = (await Ww.RunAsync("help", "--markdown")).Succeeded().Output.Split("## ww ");
        var lists = pages
            .Where(static page => page.Split('\n')[0].Split(' ')[^1] is "ls" or "list" or "ps" or "peek" or "results")
            .ToArray();
        Assert.NotEmpty(lists);
        Assert.All(lists, static page => Assert.Contains("--watch", page, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_watched_search_shows_its_providers_in_order()
    {
        using var later = await served.Session.Services.ProvideAsync(ServiceLocation.AtAnchor("watched", "/node/b"));
        using var earlier = await served.Session.Services.ProvideAsync(ServiceLocation.AtAnchor("watched", "/node/a"));
        using var watch = new WwWatch("find", "watched", "--watch", "--join", served.Node.Address);
        Assert.StartsWith("/node/a", await watch.SaysAsync("/node/", "on"), StringComparison.Ordinal);
        await watch.SaysAsync("/node/b", "on");
    }

    [Theory]
    [InlineData("ww  help queue de", "dead\n")]
    [InlineData("ww member ls --wa", "--watch\n")]
    [InlineData("ww results 1 --format c", "csv\n")]
    [InlineData("ww start --log W", "Warning\n")]
    public async Task A_line_is_completed(string line, string words) =>
        Assert.StartsWith(words, (await Ww.RunAsync("completion", "bash", "--line", line)).Succeeded().Output, StringComparison.Ordinal);

    [Fact]
    public async Task A_zsh_without_any_configuration_takes_the_script()
    {
        string[] shell = [Tools.Require("zsh"), "-fc", """source <("$0" "$@") && print $_comps[ww]"""];
        Assert.Equal("_ww\n", (await Ww.RunUnderAsync(shell, "completion", "zsh")).Succeeded().Output);
    }

    [Fact]
    public async Task Man_pages_come_from_the_help()
    {
        using var folder = new Folder();
        (await Ww.RunAsync("help", "--man", folder.FullPath)).Succeeded();
        Assert.Contains(@"\-\-join", await File.ReadAllTextAsync(folder.File("ww-queue-dead-retry.1")), StringComparison.Ordinal);
    }

    private Task<Ended> RunAsync(params string[] words) => Ww.RunAsync([.. words, "--join", served.Node.Address]);
}
