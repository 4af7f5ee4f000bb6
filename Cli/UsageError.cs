using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Configuration;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Host.Platform.Settings;

namespace Wetware.Cli;

/// <summary>Explains the error in a command line in one line.</summary>
internal static class UsageError
{
    private const string TypePrefix = " as expected type '";

    /// <summary>Reports the first error of a line.</summary>
    /// <param name="parsed">The line.</param>
    /// <param name="completion">The sources of the options that are not on the command line.</param>
    /// <exception cref="UsageException">The command line is invalid.</exception>
    /// <exception cref="WetwareOptionsException">A variable or a file has an invalid value.</exception>
    public static void Require(ParseResult parsed, Completion? completion = null)
    {
        if (parsed.Errors is [var error, ..])
        {
            throw completion?.OriginOf(error) is { } origin
                ? new WetwareOptionsException($"{origin}: {WithoutType(error.Message)}")
                : new UsageException(Describe(error));
        }

        if (parsed.CommandResult.Children.OfType<ArgumentResult>().FirstOrDefault(IsEmptyName) is { } empty)
        {
            throw new UsageException($"the {empty.Argument.Name} must not be empty.");
        }
    }

    /// <summary>The words that select a command, such as <c>ww queue dead ls</c>.</summary>
    public static string PathOf(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{PathOf(parent)} {result.Command.Name}" : "ww";

    /// <summary>
    /// Explains options that are invalid together, which is known only when all are read. Names them as on the command line, with their
    /// sources.
    /// </summary>
    public static string Explain(WetwareOptionsException failure, ParseResult parsed, Completion? completion)
    {
        var (message, origins) = (failure.Message, new List<string>());
        foreach (var name in failure.Options)
        {
            if (parsed.CommandResult.Command.Options.FirstOrDefault(option => Setting.IsSame(option.Name, name)) is { } option)
            {
                message = message.Replace(name, option.Name, StringComparison.Ordinal);
                origins.AddRange(completion?.OriginOf(option) is { } origin ? [origin] : Array.Empty<string>());
            }
        }

        return origins.Count > 0 ? $"{string.Join(", ", origins)}: {message}" : message;
    }

    private static string Describe(ParseError error) =>
        error.SymbolResult switch
        {
            CommandResult { Command: RootCommand } => "a command is missing.",
            CommandResult { Command: { Action: null } group } =>
                $"a command is missing: {string.Join(", ", Suggestions.Names(group.Subcommands))}.",
            ArgumentResult { Parent: CommandResult, Tokens: [], Argument: { Arity.MinimumNumberOfValues: > 0 } argument } =>
                $"the argument <{argument.HelpName ?? argument.Name}> is missing.",
            _ => WithoutType(error.Message),
        };

    /// <summary>Whether a name argument is empty, as happens if a shell variable is not set.</summary>
    private static bool IsEmptyName(ArgumentResult result) =>
        result is { Argument.Name: "queue" or "key" or "member" or "file", Tokens: [{ Value: "" }] };

    /// <summary>Removes the name of the .NET type, which does not help a user who mistyped a number.</summary>
    private static string WithoutType(string message)
    {
        var begin = message.IndexOf(TypePrefix, StringComparison.Ordinal);
        var end = begin < 0 ? -1 : message.IndexOf('\'', begin + TypePrefix.Length);
        return end < 0 ? message : message.Remove(begin, end + 1 - begin);
    }
}
