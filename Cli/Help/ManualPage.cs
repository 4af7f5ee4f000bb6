using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;
using System.Text.Json;
using Wetware.Host;

namespace Wetware.Cli.Help;

/// <summary>The help of one command, as a man page or as Markdown.</summary>
/// <param name="Path">The words that run it, such as "ww queue ls".</param>
/// <param name="Command">The command.</param>
internal sealed record ManualPage(string Path, Command Command)
{
    private static readonly string[] s_first =
    [
        "ww start                               # run a node",
        "ww kv put greeting hello               # store a value",
        "ww queue create jobs                   # create a queue",
        "ww queue pub jobs 'resize 7.png'       # publish a message",
        "ww --join 10.0.0.1:8822 status         # ask another node",
    ];

    public string Name => Path.Replace(' ', '-');

    private IEnumerable<ManualPage> Children => Command.Subcommands.Select(child => new ManualPage($"{Path} {child.Name}", child));

    public string Usage =>
        string.Join(
            ' ',
            [
                Path
                    + (
                        !Children.Any() ? ""
                        : Command.Action is null ? " COMMAND"
                        : " [COMMAND]"
                    ),
                .. Command.Arguments.Select(Syntax),
                "[options]",
            ]
        );

    /// <summary>The example command lines, some of them preceded by a comment line.</summary>
    public IEnumerable<string> Examples => Command is RootCommand ? s_first : ExampleLines.Of(Path, Command);

    /// <summary>The options of the command, and those that it inherits.</summary>
    public IEnumerable<Option> Options => Command.Options.Concat(Inherited(Command)).Where(static option => !option.Hidden);

    private IEnumerable<(string Term, string Text)> Parameters =>
        Command.Arguments.Select(Row).Concat(Command.Options.Where(static option => !option.Hidden).Select(Row));

    public static (string Term, string Text) Row(Argument argument) => (Syntax(argument), argument.Description ?? "");

    public static (string Term, string Text) Row(Option option) => (Syntax(option), Explain(option));

    public static string FirstSentence(Symbol symbol) => (symbol.Description ?? "").ReplaceLineEndings(" ").Split(". ")[0].TrimEnd('.');

    /// <summary>This page and those of all commands below it.</summary>
    public IEnumerable<ManualPage> Tree() => Children.SelectMany(static child => child.Tree()).Prepend(this);

    public string ToMan()
    {
        var commands = Children.Select(static child => ($"{child.Name}(1)", FirstSentence(child.Command)));
        var examples = string.Join('\n', Examples);
        return $"""
            .TH {Name.ToUpperInvariant()} 1 {DateTime.UtcNow:yyyy-MM-dd} "Wetware {WetwareOptions.Version}"
            .SH NAME
            {Name} \- {Roff(FirstSentence(Command))}
            .SH SYNOPSIS
            {Roff(Usage)}
            .SH DESCRIPTION
            {Roff(Command.Description ?? "")}
            {Section("COMMANDS", [.. commands])}{Section("OPTIONS", [.. Parameters])}{(
                examples is "" ? "" : $".SH EXAMPLES\n.nf\n{Roff(examples)}\n.fi\n"
            )}.SH SEE ALSO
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
        + string.Concat(Parameters.Select(static row => $"- `{row.Term}`: {Markdown(row.Text)}\n"))
        + (Examples.Any() ? $"\n```text\n{string.Join('\n', Examples)}\n```\n" : "");

    public string ToJson() =>
        JsonSerializer.Serialize(
            new
            {
                command = Path,
                description = Command.Description,
                usage = Usage,
                parameters = Parameters.Select(static row => new { syntax = row.Term, description = row.Text }).ToArray(),
                examples = Examples.Where(static row => row[0] != '#').ToArray(),
            }
        );

    private static IEnumerable<Option> Inherited(Command command) =>
        command
            .Parents.OfType<Command>()
            .Take(1)
            .SelectMany(static above => above.Options.Where(static option => option.Recursive).Concat(Inherited(above)));

    private static string Syntax(Argument argument)
    {
        var name = argument.Name.ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string Syntax(Option option) =>
        string.Join(", ", option.Aliases.Where(static alias => alias[0] == '-').Prepend(option.Name))
        + (option is Option<bool> || option.Arity.MaximumNumberOfValues == 0 ? "" : $" <{option.HelpName ?? Choices(option)}>");

    private static string Choices(Option option) =>
        string.Join('|', option.GetCompletions(CompletionContext.Empty).Select(static choice => choice.Label.ToLowerInvariant()))
            is { Length: > 0 } all
            ? all
            : "value";

    private static string Explain(Option option)
    {
        var value =
            option.HasDefaultValue
            && option is not Option<bool>
            && option.Description?.Contains("[default", StringComparison.Ordinal) != true
                ? option.GetDefaultValue()
                : null;
        var text = value is Array list ? string.Join(' ', list.Cast<object>()) : Convert.ToString(value, CultureInfo.InvariantCulture);
        text = value is Enum ? text?.ToLowerInvariant() : text;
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
