using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Wetware.Cli.Help;
using Wetware.Cli.Parsing;

namespace Wetware.Cli.Tests.Parsing;

/// <summary>What the help of every command has.</summary>
public sealed partial class HelpTests
{
    private readonly RootCommand _root = CommandTree.Root();

    private IEnumerable<ManualPage> Runnable => new ManualPage("ww", _root).Tree().Where(static page => page.Command.Action is not null);

    [Fact]
    public void Every_command_has_an_example() =>
        Assert.Empty(Runnable.Where(static page => !page.Examples.Any()).Select(static page => page.Path));

    [Fact]
    public void Every_command_takes_json() =>
        Assert.Empty(
            Runnable.Where(static page => page.Command.Options.All(static one => one.Name != "--json")).Select(static page => page.Path)
        );

    [Fact]
    public void Every_example_is_a_valid_command_line()
    {
        var calls = ExampleLines.All.SelectMany(static example => Call().Matches(example.Line.Replace('\'', '"')));
        Assert.All(calls.Select(static call => call.Groups["words"].Value), call =>
        {
            var line = new WordReader(_root, CommandLineParser.SplitCommandLine(call)).Read();
            line.RefuseConflicts();
            UsageError.Require(line.Parse());
        });
    }

    [Theory]
    [InlineData("kv get k", "--placement-group")]
    [InlineData("queue create q", "--placement-group")]
    [InlineData("queue pub q", "--message-group")]
    [InlineData("queue peek q", "--reader")]
    public void Group_is_a_hidden_alias_of_each_of_its_meanings(string words, string name)
    {
        var line = new WordReader(_root, [.. words.Split(' '), "--group", "2"]).Read();
        Assert.Equal("2", Assert.Single(line.Parse().GetResult(name)!.Tokens).Value);
        var help = new HelpText(80).Of(new ManualPage(line.Path, line.Command), Array.Empty<string>().ToLookup(static task => task));
        Assert.Contains(name, help, StringComparison.Ordinal);
        Assert.DoesNotContain("--group", help, StringComparison.Ordinal);
    }

    [GeneratedRegex("""(?:^|\| )ww (?<words>(?:"[^"]*"|[^|<>"])*)""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Call();
}
