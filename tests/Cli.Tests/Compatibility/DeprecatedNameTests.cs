using System.Text.Json;
using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>
/// The commands, flags, variables and fields of commit 11057b5 that were renamed still work under their old names, and no help shows them.
/// </summary>
[Long]
public sealed class DeprecatedNameTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void They_are_hidden()
    {
        var root = Parsing.CommandTree.Root();
        Assert.True(root.Subcommands.Single(static command => command.Name == "cancel").Hidden);
        Assert.Equal(
            ["--no-vote", "--dial", "--local"],
            root.Subcommands.Where(static command => command.Name is "start" or "run")
                .SelectMany(static command => command.Options)
                .Where(static option => option.Hidden)
                .Select(static option => option.Name)
        );
    }

    [Fact]
    public async Task A_deprecated_variable_applies_unless_its_successor_is_set()
    {
        (string, string)[] variables = [("WW_DATA", _folder.File("data")), ("WW_IDENTITY", _folder.File("key.pem")), ("WW_NS", "old")];
        var shown = (await Ww.RunAsync(variables, "config", "show")).Succeeded().Output;
        Assert.Matches(@"(?m)^data-folder +\S+data +WW_DATA$", shown);
        Assert.Matches(@"(?m)^identity-file +\S+key.pem +WW_IDENTITY$", shown);
        Assert.Matches("(?m)^namespace +old +WW_NS$", shown);
        shown = (await Ww.RunAsync([.. variables, ("WW_NAMESPACE", "new")], "config", "show")).Succeeded().Output;
        Assert.Matches("(?m)^namespace +new +WW_NAMESPACE$", shown);
    }

    [Fact]
    public async Task No_vote_turns_the_vote_off() =>
        Assert.Matches("(?m)^votes +false ", (await Ww.RunAsync("config", "show", "--no-vote")).Succeeded().Output);

    [Fact]
    public async Task They_work_on_a_cluster()
    {
        using var voter = new WwNode("voter", _folder.FullPath);
        await voter.StartAsync();
        using var other = new WwNode("other", _folder.FullPath, voter.Address);
        await other.StartAsync(null, "--no-vote");
        string[] join = ["--join", voter.Address];

        await using var site = await TestSite.StartAsync(new Prng(Property.Seed()), pages: 100);
        (await Ww.RunAsync(["crawl", site.Root, "--detach", "--delay", "60000", .. join])).Succeeded();
        Assert.Equal(["crawl 1 ended"], (await Ww.RunAsync(["cancel", "1", .. join])).Succeeded().OutputLines);

        var hello = Path.Combine(AppContext.BaseDirectory, "hello.wasm");
        Assert.Equal(
            [$"/{other.Peer}/hello exited with 0"],
            (await Ww.RunAsync(["run", "--dial", hello, .. join])).Succeeded().OutputLines
        );
        var (local, plain) = (await Ww.RunAsync("run", "--local", hello), await Ww.RunAsync("run", hello));
        Assert.Equal((plain.Code, plain.Output, plain.Error), (local.Code, local.Output, local.Error));
        (await Ww.RunAsync("run", "--local", "--dial", hello)).Refused(2, "exclude each other");

        var token = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([voter.Address], WetwareClientOptions.Default, token);
        using var provided = await client.Session.Services.ProvideAsync(
            ServiceLocation.AtAnchor("mail", $"/{voter.Peer}/mail"),
            null,
            token
        );
        using var found = JsonDocument.Parse((await Ww.RunAsync(["find", "mail", "--json", .. join])).Succeeded().Output);
        Assert.Equal(voter.Peer, found.RootElement.GetProperty("node").GetString());
    }
}
