using System.CommandLine;
using Wetware.Core.Text;

namespace Wetware.Cli.Parsing;

/// <summary>Finds the words that select a command. Options can stand before and between them.</summary>
internal static class CommandPath
{
    /// <summary>Removes the words of the command from a line.</summary>
    /// <returns>The root, and the commands below it, as far as the line names them.</returns>
    /// <exception cref="UsageException">A file of arguments cannot be read.</exception>
    public static List<Command> Take(Command root, List<string> words, ResponseFiles files)
    {
        List<Command> path = [root];
        for (var i = 0; i < words.Count && words[i] != "--" && path[^1].Subcommands.Count > 0; )
        {
            var (word, next) = (words[i], words.ElementAtOrDefault(i + 1));
            if (Find(path[^1], word) is { } below)
            {
                path.Add(below);
                words.RemoveAt(i);
            }
            else if (word is ['@', _, ..])
            {
                files.Expand(words, i);
            }
            else if (word is ['-', _, ..])
            {
                i += next is not null && TakesNext(path, word, next) ? 2 : 1;
            }
            else
            {
                break;
            }
        }

        return path;
    }

    /// <summary>The command directly below another with a name or an alias; null if there is none.</summary>
    public static Command? Find(Command parent, string word) =>
        parent.Subcommands.FirstOrDefault(command => command.Name == word || command.Aliases.Contains(word));

    public static bool IsNamed(Option option, string name) => option.Name == name || option.Aliases.Contains(name);

    /// <summary>The options of a command and of all below it.</summary>
    public static IEnumerable<Option> OptionsBelow(Command command) => command.Options.Concat(command.Subcommands.SelectMany(OptionsBelow));

    /// <summary>
    /// Whether an option consumes the next word as its value. The command is not known yet, and the same name can be a flag in one command
    /// and take a value in another.
    /// </summary>
    private static bool TakesNext(List<Command> path, string name, string next)
    {
        Option[] own = [.. path.SelectMany(static command => command.Options).Where(option => IsNamed(option, name))];
        var all = own.Length > 0 ? own : [.. OptionsBelow(path[^1]).Where(option => IsNamed(option, name))];
        return (all.Length > 0 && Array.TrueForAll(all, static option => option.Arity.MinimumNumberOfValues > 0))
            || (
                Find(path[^1], next) is null
                && next is not ['-', _, ..]
                && Array.Exists(all, option =>
                    SymbolValues.IsFlag(option) ? BooleanText.Find(next) is not null : option.Arity.MaximumNumberOfValues > 0
                )
            );
    }
}
