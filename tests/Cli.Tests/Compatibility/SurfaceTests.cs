using System.CommandLine;
using Wetware.Cli.Tests.Programs;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>Everything that a release of ww offered to other programs still exists. Additions need no change here.</summary>
[Medium]
public class SurfaceTests
{
    private static readonly string s_record = Path.Combine(Conformance.Root, "tests", "Released", "ww.txt");

    private static SurfaceItem[] Released() => [.. File.ReadLines(s_record).Select(SurfaceItem.Parse)];

    /// <summary><c>.ci/compatibility record</c> sets RECORD_SURFACE, which appends the new items to the record.</summary>
    [Fact]
    public async Task Nothing_that_was_released_is_gone()
    {
        var (released, present) = (Released(), await Surface.ReadAsync());
        var gone = string.Join('\n', SurfaceItem.Missing(released, present));
        Assert.True(gone.Length == 0, $"These were released, and are gone or changed. Keep them, hidden if need be:\n{gone}");
        if (Environment.GetEnvironmentVariable("RECORD_SURFACE") == "true")
        {
            var added = SurfaceItem.Missing(present, released).Select(static item => $"{item}\n");
            await File.AppendAllTextAsync(s_record, string.Concat(added), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Empty values set nothing, but their names must be known.</summary>
    [Fact]
    public async Task The_program_accepts_every_released_key_and_variable()
    {
        using var folder = new Folder();
        await File.WriteAllLinesAsync(
            folder.File("ww.toml"),
            Names("key ").Select(static key => $"{key} = []"),
            TestContext.Current.CancellationToken
        );
        var variables = Names("variable WW_").Select(static name => ($"WW_{name}", "")).ToArray();
        (await Ww.RunAsync(variables, "config", "check", "--config", folder.File("ww.toml"), "--data", folder.File("data"))).Succeeded();

        static IEnumerable<string> Names(string kind) =>
            from item in Released()
            where item.Name.StartsWith(kind, StringComparison.Ordinal)
            select item.Name[kind.Length..];
    }

    [Fact]
    public void A_change_that_breaks_a_command_line_is_found()
    {
        Assert.Contains("command ww kv get: 1..1", LostBy("kv", static kv => kv.Subcommands.Clear()));
        Assert.Contains("command ww chan send: 1..2", LostBy("channel", static channel => channel.Aliases.Clear()));
        Assert.Equal(["flag ww start -l: 1..n"], LostBy("start", static start => Flag(start, "--listen").Aliases.Remove("-l")));
        Assert.Contains("flag ww ls --join: 1..n", LostBy("ls", static ls => Flag(ls, "--join").Arity = ArgumentArity.ExactlyOne));
        Assert.Equal(["command ww ps: 0..0"], LostBy("ps", static ps => ps.Add(new Option<int>("--new") { Required = true })));
        Assert.Equal(["command ww ps: 0..0"], LostBy("ps", static ps => ps.Add(new Argument<int>("new"))));
        Assert.Contains("json ww ps pid: number", LostBy("ps", static ps => ps.SetAction(static _ => 0)));
        Assert.Equal(
            ["flag ww config check --votes: 0..1", "key votes", "variable WW_VOTES"],
            LostBy("config check", static check => check.Options.Remove(Flag(check, "--votes")))
        );
    }

    [Theory]
    [InlineData("flag ww a --b: 1..1", "flag ww a --b: 0..n", true)]
    [InlineData("flag ww a --b: 0..1", "flag ww a --b: 1..1", false)]
    [InlineData("json ww a b", "json ww a b: number", true)]
    [InlineData("json ww a b: string", "json ww a b: number", false)]
    [InlineData("exit NotFound: 4", "exit NotFound: 6", false)]
    [InlineData("metric Wetware a: Counter By", "metric Wetware a: Counter s", false)]
    [InlineData("route GET /a", "route POST /a", false)]
    public void An_item_may_only_widen(string released, string present, bool isKept) =>
        Assert.Equal(isKept, !SurfaceItem.Missing([SurfaceItem.Parse(released)], [SurfaceItem.Parse(present)]).Any());

    private static Option Flag(Command command, string name) => command.Options.Single(option => option.Name == name);

    private static string[] LostBy(string words, Action<Command> change)
    {
        var root = CommandSurface.Root(words.Split(' ')[0]);
        var before = CommandSurface.Of(root).ToArray();
        change(words.Split(' ').Aggregate((Command)root, static (above, word) => above.Subcommands.Single(one => one.Name == word)));
        return [.. SurfaceItem.Missing(before, CommandSurface.Of(root)).Select(static item => item.ToString())];
    }
}
