using System.CommandLine;
using System.Globalization;
using Wetware.Host;

namespace Wetware.Cli.Help;

/// <summary>The help of one command, as a man page or as Markdown.</summary>
/// <param name="Path">The words that run it, such as "ww queue ls".</param>
/// <param name="Command">The command.</param>
internal sealed record ManualPage(string Path, Command Command)
{
    public string Name => Path.Replace(' ', '-');

    private IEnumerable<ManualPage> Children =>
        Command.Subcommands.Where(static child => !child.Hidden).Select(child => new ManualPage($"{Path} {child.Name}", child));

    private string Usage => string.Join(' ', [Path + (Children.Any() ? " COMMAND" : ""), .. Command.Arguments.Select(Syntax), "[options]"]);

    private IEnumerable<(string Term, string Text)> Parameters =>
        Command
            .Arguments.Select(static argument => (Syntax(argument), argument.Description ?? ""))
            .Concat(Command.Options.Where(static option => !option.Hidden).Select(static option => (Syntax(option), Explain(option))));

    public static string FirstSentence(Symbol symbol) => (symbol.Description ?? "").ReplaceLineEndings(" ").Split(". ")[0].TrimEnd('.');

    /// <summary>This page and those of all commands below it.</summary>
    public IEnumerable<ManualPage> Tree() => Children.SelectMany(static child => child.Tree()).Prepend(this);

    public string ToMan()
    {
        var commands = Children.Select(static child => ($"{child.Name}(1)", FirstSentence(child.Command)));
        return $"""
            .TH {Name.ToUpperInvariant()} 1 {DateTime.UtcNow:yyyy-MM-dd} "Wetware {WetwareOptions.Version}"
            .SH NAME
            {Name} \- {Roff(FirstSentence(Command))}
            .SH SYNOPSIS
            {Roff(Usage)}
            .SH DESCRIPTION
            {Roff(Command.Description ?? "")}
            {Section("COMMANDS", [.. commands])}{Section("OPTIONS", [.. Parameters])}.SH SEE ALSO
            .BR ww (1)

            """;

        static string Section(string title, (string Term, string Text)[] rows) =>
            rows.Length == 0
                ? ""
                : $".SH {title}\n" + string.Concat(rows.Select(static row => $".TP\n.B {Roff(row.Term)}\n{Roff(row.Text)}\n"));
    }

    public string ToMarkdown() =>
        $"{new string('#', Path.Split(' ').Length)} {Path}\n\n{Markdown(Command.Description ?? "")}\n\n```text\n{Usage}\n```\n\n"
        + string.Concat(Children.Select(static child => $"- [{child.Path}](#{child.Name}): {Markdown(FirstSentence(child.Command))}\n"))
        + string.Concat(Parameters.Select(static row => $"- `{row.Term}`: {Markdown(row.Text)}\n"));

    private static string Syntax(Argument argument)
    {
        var name = argument.Name.ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string Syntax(Option option) =>
        string.Join(", ", option.Aliases.Where(static alias => alias[0] == '-').Prepend(option.Name))
        + (option is Option<bool> || option.Arity.MaximumNumberOfValues == 0 ? "" : $" <{option.HelpName ?? "value"}>");

    private static string Explain(Option option)
    {
        var value = option.HasDefaultValue && option is not Option<bool> ? option.GetDefaultValue() : null;
        var text = value is Array list ? string.Join(' ', list.Cast<object>()) : Convert.ToString(value, CultureInfo.InvariantCulture);
        return option.Description + (string.IsNullOrEmpty(text) ? "" : $" [default: {text}]");
    }

    private static string Roff(string text) =>
        @"\&"
        + string.Concat(
            text.Select(static c =>
                c switch
                {
                    '\\' => @"\e",
                    '-' => @"\-",
                    '"' => @"\(dq",
                    '\'' => @"\(aq",
                    '\n' => "\n\\&",
                    _ => $"{c}",
                }
            )
        );

    private static string Markdown(string text) => string.Concat(text.Select(static c => @"\<>*_[]`$@".Contains(c) ? $"\\{c}" : $"{c}"));
}
