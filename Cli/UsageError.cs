using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Configuration;
using Wetware.Core;
using Wetware.Host.Settings;

namespace Wetware.Cli;

/// <summary>Explains the error in a command line in one line.</summary>
internal static class UsageError
{
    private const string TypePrefix = " as expected type '";

    /// <summary>The first error; null if the command line is valid.</summary>
    /// <param name="parsed">The line.</param>
    /// <param name="completion">The sources of the options that are not on the command line.</param>
    public static string? Find(ParseResult parsed, Completion? completion = null)
    {
        if (parsed.Errors.Count > 0 && completion?.OriginOf(parsed.Errors[0]) is { } origin)
        {
            return $"{origin}: {WithoutType(parsed.Errors[0].Message)}";
        }

        if (parsed.Errors.Count == 0 && parsed.CommandResult.Children.OfType<ArgumentResult>().FirstOrDefault(IsEmptyName) is { } empty)
        {
            return $"the {empty.Argument.Name} must not be empty.";
        }

        var error =
            Stray(parsed) is { } stray ? Unknown(stray, parsed.CommandResult.Command)
            : parsed.Errors.Count > 0 ? Describe(parsed.Errors[0])
            : null;
        return error is null ? null : $"{error} Try '{PathOf(parsed.CommandResult)} --help'.";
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

    private static string Unknown(string word, Command command)
    {
        var (what, known) =
            word.StartsWith('-') ? ("unknown option", Names(command.Options))
            : command.Subcommands.Count > 0 ? ("unknown command", Names(command.Subcommands))
            : ("unexpected", []);
        return $"{what} '{word}'{(known.Length > 0 && NearestName.Advice(word, known) is { Length: > 0 } advice ? advice : ".")}";
    }

    private static string Describe(ParseError error) =>
        error.SymbolResult switch
        {
            CommandResult { Command: RootCommand } => "a command is missing.",
            CommandResult { Command: { Action: null } group } => $"a command is missing: {string.Join(", ", Names(group.Subcommands))}.",
            ArgumentResult { Parent: CommandResult, Tokens: [], Argument: { Arity.MinimumNumberOfValues: > 0 } argument } =>
                $"the argument <{argument.HelpName ?? argument.Name}> is missing.",
            _ => WithoutType(error.Message),
        };

    private static string[] Names(IEnumerable<Symbol> symbols) =>
        [.. symbols.Where(static symbol => !symbol.Hidden).Select(static symbol => symbol.Name)];

    /// <summary>
    /// A word that is not an argument, or an option that was taken as a value of an argument with several words. After "--", every word is
    /// allowed. A single "-" is standard input or output.
    /// </summary>
    private static string? Stray(ParseResult parsed) =>
        parsed.UnmatchedTokens.Count > 0 ? parsed.UnmatchedTokens[0]
        : parsed.Tokens.Any(static token => token.Type == TokenType.DoubleDash) ? null
        : parsed
            .CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens)
            .FirstOrDefault(static token => token.Value is ['-', _, ..])
            ?.Value;

    /// <summary>A shell variable that is not set becomes an empty argument.</summary>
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
