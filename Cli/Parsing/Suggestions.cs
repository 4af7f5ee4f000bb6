using System.CommandLine;
using Wetware.Host.Platform.Settings;

namespace Wetware.Cli.Parsing;

/// <summary>Says what a user may have meant by an unknown word.</summary>
internal static class Suggestions
{
    /// <summary>Sets of verbs that other tools use for the same action.</summary>
    private static readonly string[][] s_synonyms =
    [
        ["ls", "list", "dir", "keys", "nodes", "peers"],
        ["rm", "remove", "delete", "del", "unset"],
        ["put", "set", "write", "store", "upload"],
        ["get", "read", "cat", "show", "info", "describe", "stats", "download"],
        ["create", "add", "make", "new", "init"],
        ["pub", "publish", "send", "push", "enqueue", "produce", "put"],
        ["sub", "subscribe", "recv", "receive", "consume", "pop", "dequeue", "get"],
        ["start", "serve", "server", "up"],
        ["check", "validate"],
        ["retry", "redrive", "replay"],
        ["purge", "clear"],
        ["cancel", "stop"],
    ];

    public static string ForCommand(string word, Command group) => $"unknown command '{word}'{AdviceOnCommand(word, group)}";

    /// <summary>Returns the end of a sentence about an unknown command, such as "; did you mean 'ls'?".</summary>
    public static string AdviceOnCommand(string word, Command group)
    {
        var names = Names(group.Subcommands);
        var meant = s_synonyms
            .Where(set => set.Contains(word, StringComparer.OrdinalIgnoreCase))
            .SelectMany(set => set.Intersect(names))
            .FirstOrDefault()
            ?? names.FirstOrDefault(name => word.Length > 2 && name.StartsWith(word, StringComparison.OrdinalIgnoreCase));
        var deeper = group.Subcommands.Where(below => CommandPath.Find(below, word) is not null).Select(below => $"'{below.Name} {word}'");
        var advice =
            meant is not null && (group is not RootCommand || !deeper.Any()) ? $"; did you mean '{meant}'?"
            : string.Join(" or ", deeper.Take(4)) is { Length: > 0 } paths ? $"; did you mean {paths}?"
            : NearestName.Advice(word, names) is { Length: > 0 } nearest ? nearest
            : word == "version" ? "; did you mean '--version'?"
            : group is RootCommand ? "."
            : $"; there are {string.Join(", ", names)}.";
        return advice;
    }

    public static string ForOption(string word, CommandLine line)
    {
        var name = word.Split('=')[0];
        var known = Names(line.Command.Action is null ? line.Options.Concat(CommandPath.OptionsBelow(line.Command)) : line.Options);
        if (
            known.Contains(name)
            || (line.Command.Action is null && CommandPath.OptionsBelow(line.Command).Any(option => CommandPath.IsNamed(option, name)))
        )
        {
            return $"a command is missing for {name}.";
        }

        var isWord = name.TrimStart('-') is [var first, _, ..] && char.IsLetter(first);
        var nearest = isWord ? NearestName.Advice(name, known) : "";
        var dashes = line.NextArgument is { } argument
            ? $" If it is the <{argument.HelpName ?? argument.Name}>, put '--' before it, behind all options."
            : "";
        return $"unknown option '{word}'{(nearest.Length > 0 ? nearest : ".")}{(nearest.Length > 0 && word[1] == '-' ? "" : dashes)}";
    }

    public static string[] Names(IEnumerable<Symbol> symbols) =>
        [.. symbols.Where(static symbol => !symbol.Hidden).Select(static symbol => symbol.Name)];
}
