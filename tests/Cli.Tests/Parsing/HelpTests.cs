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

    [GeneratedRegex("""(?:^|\| )ww (?<words>(?:"[^"]*"|[^|<>"])*)""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Call();
}
