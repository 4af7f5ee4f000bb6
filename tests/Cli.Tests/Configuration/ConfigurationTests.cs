using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Configuration;

/// <summary>Options from flags, from the environment and from a file.</summary>
[Long]
public sealed class ConfigurationTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_flag_wins_over_the_environment_and_that_over_the_file()
    {
        var file = Write("join-timeout = 1\nheartbeat-ttl = \"20s\"\nelection-ticks = 20\n\n[meta]\nzone = \"north\"\n");
        var shown = (
            await Ww.RunAsync(
                [("WW_HEARTBEAT_TTL", "30s"), ("WW_ELECTION_TICKS", "30")],
                "config",
                "show",
                "--config",
                file,
                "--election-ticks=40"
            )
        ).Succeeded();
        Assert.All(shown.OutputLines, static line => Assert.Matches(@"^[a-z -]{32} \S", line));
        Assert.Equal(["join-timeout", "1s", $"{file}:1"], Line(shown, "join-timeout"));
        Assert.Equal(["heartbeat-ttl", "30s", "WW_HEARTBEAT_TTL"], Line(shown, "heartbeat-ttl"));
        Assert.Equal(["election-ticks", "40", "flag"], Line(shown, "election-ticks"));
        Assert.Equal(["meta", "zone=north", $"{file}:5"], Line(shown, "meta"));
        Assert.Equal(["raft-tick", "50ms", "default"], Line(shown, "raft-tick"));
    }

    [Theory]
    [InlineData("\nlissen = []\n", ":2: unknown key 'lissen'; did you mean 'listen'?")]
    [InlineData("[processes]\nmemory = 1\n", ":2: unknown key 'processes-memory'")]
    [InlineData("join-timeout = \"3d\"\n", ":1: --join-timeout must be from 1ms to 1d, not 3d")]
    [InlineData("\n\nlisten = [\"/ip4/1\"]\n", ":3: --listen: listen address '/ip4/1'")]
    [InlineData("\nelection-ticks = 2\n", ":2: --election-ticks (2) must exceed --heartbeat-ticks (2)")]
    [InlineData(
        "open = true\nallow = \"QmTui8eWGsSmxoQZgqkGVSL1jnbAjSoDzyjbJai3e9iQqR\"\n",
        ":2: --open contradicts --authority and --allow"
    )]
    [InlineData("listen = \"/ip4/0.0.0.0/tcp/1\"\n", ":1: every machine that can reach /ip4/0.0.0.0/tcp/1 could join")]
    [InlineData("timeout = 0\n", ":1: --timeout must be between 0 and 86400 seconds, not '0'")]
    [InlineData("votes = true\nvotes = false\n", ":2: 'votes' is set twice")]
    [InlineData("votes = \n", ":1: Missing value")]
    [InlineData("listen = [[1]]\n", ":1: a value inside a list")]
    public async Task An_error_in_a_file_is_reported_with_its_line(string text, string says)
    {
        var file = Write(text);
        (await Ww.RunAsync("config", "check", "--config", file)).Refused(2, file + says);
    }

    [Fact]
    public async Task A_file_that_is_not_there() =>
        (await Ww.RunAsync("ls", "--config", _folder.File("none"))).Refused(2, "--config", _folder.File("none"));

    [Fact]
    public async Task An_unknown_variable_is_reported() =>
        (await Ww.RunAsync([("WW_LISSEN", "x")], "config", "check")).Refused(2, "WW_LISSEN", "did you mean 'WW_LISTEN'?");

    [Fact]
    public async Task An_invalid_address_in_a_variable_is_reported_with_the_variable() =>
        (await Ww.RunAsync([("WW_JOIN", "90000")], "ls")).Refused(2, "WW_JOIN: --join: address '90000'");

    [Fact]
    public async Task An_empty_join_variable_starts_no_node() =>
        (await Ww.RunAsync([("WW_JOIN", "")], "start")).Refused(2, "WW_JOIN is empty");

    [Fact]
    public async Task An_empty_variable_of_the_policy_is_an_error()
    {
        const string Peer = "QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N";
        (string, string)[] empty = [("WW_POLICY_FILE", "")];
        (await Ww.RunAsync(empty, "config", "check")).Refused(2, "WW_POLICY_FILE is empty");
        (await Ww.RunAsync(empty, "start", "--data", _folder.File("a"), "--authority", Peer)).Refused(2, "WW_POLICY_FILE is empty");
    }

    [Fact]
    public async Task A_variable_and_a_file_as_Windows_saves_it_are_read_as_they_are_meant()
    {
        File.WriteAllText(
            _folder.File("ww.toml"),
            "Votes = \"no\"\r\nreplace_dead_after = \"48:00:00\"\r\n\r\n",
            System.Text.Encoding.Unicode
        );
        var shown = (await Ww.RunAsync([("WW_INSECURE", "0")], "--config", _folder.File("ww.toml"), "config", "show")).Succeeded();
        Assert.Equal(["insecure", "false", "WW_INSECURE"], Line(shown, "insecure"));
        Assert.Equal(("false", "2d"), (Line(shown, "votes")[1], Line(shown, "replace-dead-after")[1]));
    }

    [Theory]
    [InlineData("WW_DATA", "WW_DATA_FOLDER")]
    [InlineData("WW_IDENTITY", "WW_IDENTITY_FILE")]
    [InlineData("WW_NS", "WW_NAMESPACE")]
    [InlineData("WW_POLICY", "WW_POLICY_FILE")]
    public async Task A_variable_that_is_named_after_a_short_flag_is_refused(string variable, string right) =>
        Assert.Contains(
            $"variable {variable}; rename it to {right}",
            (await Ww.RunAsync([(variable, "x")], "start")).Error,
            StringComparison.Ordinal
        );

    [Fact]
    public async Task Such_a_variable_does_no_harm_if_its_option_is_set()
    {
        var shown = await Ww.RunAsync([("WW_NS", "a"), ("WW_NAMESPACE", "b"), ("WW_DATA", "c")], "config", "show", "--data", "d");
        Assert.Equal("b", Line(shown.Succeeded(), "namespace")[1]);
    }

    [Fact]
    public async Task A_node_and_its_clients_share_one_file()
    {
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync();
        var file = Write($"join = [\"{node.Address}\"]\ntimeout = 30\ndata-folder = \"{_folder.File("b")}\"\n");
        Assert.Contains(node.Peer, (await Ww.RunAsync("ls", "--config", file)).Succeeded().Output, StringComparison.Ordinal);
        // Arguments after two dashes are not for ww, and the options of the file precede them.
        (await Ww.RunAsync([("WW_CONFIG", file)], "ls", "--", "LIMIT", "1")).Succeeded();
    }

    private static string[] Line(Ended shown, string name) =>
        shown.OutputLines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Single(words => words[0] == name);

    private string Write(string text)
    {
        File.WriteAllText(_folder.File("ww.toml"), text);
        return _folder.File("ww.toml");
    }
}
