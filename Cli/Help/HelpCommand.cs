using System.CommandLine;
using Wetware.Core;
using Wetware.Host.Settings;

namespace Wetware.Cli.Help;

/// <summary><c>ww help</c>: the help of a command, and the references that are made from it.</summary>
internal static class HelpCommand
{
    public static Command Create()
    {
        var words = new Argument<string[]>("command") { Description = "Such as 'queue pub'.", Arity = ArgumentArity.ZeroOrMore };
        var man = new Option<string?>("--man") { Description = "Write a man page for each command into this folder.", HelpName = "folder" };
        var markdown = new Option<bool>("--markdown") { Description = "Print the help of the command and all below it as Markdown." };
        var command = new Command("help", "Show the help of a command, or write man pages.") { words, man, markdown };
        command.SetAction(parsed =>
        {
            var root = parsed.RootCommandResult.Command;
            var pages = parsed.GetValue(words)!.Aggregate(new ManualPage("ww", root), Find).Tree().ToList();
            if (parsed.GetValue(man) is { } folder)
            {
                Directory.CreateDirectory(folder);
                pages.ForEach(page => File.WriteAllText(Path.Combine(folder, page.Name + ".1"), page.ToMan()));
                Console.WriteLine($"wrote {pages.Count} pages to {folder}");
            }
            else if (parsed.GetValue(markdown))
            {
                pages.ForEach(static page => Console.WriteLine(page.ToMarkdown()));
            }
            else
            {
                Show(root.Parse([.. parsed.GetValue(words)!, "--help"]));
            }
        });
        return command;
    }

    /// <summary>Prints the help that a command line asks for. A list of commands shows only the first sentence of each.</summary>
    public static int Show(ParseResult parsed)
    {
        foreach (var command in parsed.CommandResult.Command.Subcommands)
        {
            command.Description = ManualPage.FirstSentence(command);
        }

        return parsed.Invoke();
    }

    private static ManualPage Find(ManualPage parent, string word)
    {
        var all = parent.Command.Subcommands;
        return all.FirstOrDefault(command => command.Name == word || command.Aliases.Contains(word)) is { } found
            ? new ManualPage($"{parent.Path} {found.Name}", found)
            : throw new WetwareOptionsException(
                $"'{parent.Path}' has no command '{word}'{NearestName.Advice(word, [.. all.Select(static command => command.Name)])}"
            );
    }
}
