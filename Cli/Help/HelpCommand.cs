using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Core;

namespace Wetware.Cli.Help;

/// <summary><c>ww help</c>: prints the help of a command, or converts the help to man pages, Markdown or JSON.</summary>
internal static class HelpCommand
{
    /// <param name="tasks">Returns the headings of the top-level help, each with the names of its commands.</param>
    public static Command Create(Func<ILookup<string, string>> tasks)
    {
        var words = new Argument<string[]>("command") { Description = "Such as 'queue pub'.", Arity = ArgumentArity.ZeroOrMore };
        var man = new Option<string?>("--man") { Description = "Write a man page for each command into this folder.", HelpName = "folder" };
        var markdown = new Option<bool>("--markdown") { Description = "Print the help of the command and all below it as Markdown." };
        var json = new JsonFlag { Description = "Print the help of the command and all below it as JSON, one object per line." };
        var command = new Command("help", "Show the help of a command, or write man pages.") { words, man, markdown, json };
        Conflicts.Refuse(command, man, markdown, json);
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
            else if (parsed.GetValue(json))
            {
                pages.ForEach(static page => Console.WriteLine(page.ToJson()));
            }
            else
            {
                Show(pages[0], tasks());
            }
        });
        return command;
    }

    /// <summary>Prints the help of a command.</summary>
    public static int Show(ManualPage page, ILookup<string, string> tasks)
    {
        Console.Write(new HelpText(HelpText.Width).Of(page, tasks));
        return ExitCode.Success;
    }

    private static ManualPage Find(ManualPage parent, string word) =>
        CommandPath.Find(parent.Command, word) is { } found
            ? new ManualPage($"{parent.Path} {found.Name}", found)
            : throw new WetwareOptionsException(
                parent.Command.Subcommands.Count > 0
                    ? Suggestions.ForCommand(word, parent.Command)
                    : $"'{parent.Path}' has no command '{word}'"
            );
}
