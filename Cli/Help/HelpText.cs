using System.CommandLine;
using System.CommandLine.Help;
using System.Text;
using Wetware.Cli.Connections;
using Wetware.Cli.Parsing;

namespace Wetware.Cli.Help;

/// <summary>The help of a command for a terminal.</summary>
/// <param name="width">The columns of the terminal.</param>
internal sealed class HelpText(int width)
{
    /// <summary>
    /// The widest option or command name that shares a line with its description. After a wider one, the description starts on the next
    /// line.
    /// </summary>
    private const int TermCharsMax = 34;

    private readonly StringBuilder _text = new();

    /// <summary>
    /// The width of the terminal in columns. It is unlimited for redirected output, so that grep finds each entry on one line, and for a
    /// very narrow terminal.
    /// </summary>
    public static int Width => Console.IsOutputRedirected || Console.WindowWidth < 60 ? int.MaxValue : Console.WindowWidth - 1;

    /// <param name="page">The command.</param>
    /// <param name="tasks">The headings of the top-level help, each with the names of its commands.</param>
    public string Of(ManualPage page, ILookup<string, string> tasks)
    {
        var (command, paragraphs) = (page.Command, (page.Command.Description ?? "").Split("\n\n"));
        var shared = ConnectOptions.Of(command)?.All.ToArray() ?? [];
        Wrap("", paragraphs[0], 0);
        Section("Examples", page.Examples);
        Section("Usage", [page.Usage]);
        if (command is RootCommand)
        {
            foreach (var task in tasks)
            {
                Table(task.Key, Commands(task.Select(word => CommandPath.Find(command, word)!)));
            }

            Table(
                "Connection options, before or after the command",
                ConnectOptions.AddTo(new Command("any")).All.Where(static option => !option.Hidden).Select(ManualPage.Row)
            );
        }
        else
        {
            Table("Commands", Commands(command.Subcommands));
        }

        Table("Arguments", command.Arguments.Select(ManualPage.Row));
        var options = page.Options.Except(shared).Where(option => shared.Length == 0 || option.Name != "--config");
        Table("Options", options.OrderBy(static option => option is HelpOption).Select(ManualPage.Row));
        if (shared.Length > 0)
        {
            _text.Append("\nConnection options ('ww --help' explains them):\n");
            Wrap("  ", string.Join(", ", shared.Select(static option => option.Name).Append("--config")), 2);
        }

        foreach (var paragraph in paragraphs.Skip(1))
        {
            _text.Append('\n');
            Wrap("", paragraph, 0);
        }

        return _text.ToString().ReplaceLineEndings();
    }

    private static IEnumerable<(string Term, string Text)> Commands(IEnumerable<Command> commands) =>
        commands.Select(static one => (string.Join(", ", one.Aliases.Prepend(one.Name)), ManualPage.FirstSentence(one)));

    private void Section(string title, IEnumerable<string> rows)
    {
        if (string.Concat(rows.Select(static row => $"  {row}\n")) is { Length: > 0 } all)
        {
            _text.Append('\n').Append(title).Append(":\n").Append(all);
        }
    }

    private void Table(string title, IEnumerable<(string Term, string Text)> rows)
    {
        if (rows.ToArray() is not [_, ..] all)
        {
            return;
        }

        var column = all.Max(static row => row.Term.Length <= TermCharsMax ? Math.Max(row.Term.Length, 16) : TermCharsMax) + 4;
        _text.Append('\n').Append(title).Append(":\n");
        foreach (var (term, text) in all)
        {
            var isAbove = term.Length + 4 > column && width < int.MaxValue;
            _text.Append(isAbove ? $"  {term}\n" : "");
            Wrap((isAbove ? "" : $"  {term}  ").PadRight(column), text, column);
        }
    }

    private void Wrap(string start, string text, int indent)
    {
        var line = start;
        foreach (var word in text.Split([' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Length > indent && line.Length + word.Length > width)
            {
                _text.Append(line.TrimEnd()).Append('\n');
                line = new string(' ', indent);
            }

            line += word + " ";
        }

        _text.Append(line.TrimEnd()).Append('\n');
    }
}
