using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Wetware.Cli.Parsing;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Prints what a command has changed, for people or with <c>--json</c> for programs.</summary>
internal sealed class ResultLine
{
    private readonly Option<bool> _json;

    /// <summary>Adds the option to a command.</summary>
    public ResultLine(Command command)
        : this(command, SharedOptions.Json()) { }

    private ResultLine(Command command, Option<bool> json) => command.Add(_json = json);

    /// <summary>Adds a <c>--json</c> option that neither the environment nor a file can set; see <see cref="JsonFlag"/>.</summary>
    public static ResultLine ByFlag(Command command) => new(command, new JsonFlag());

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>Whether <c>--json</c> is set, for use in a validator.</summary>
    public bool IsJson(CommandResult given) => given.GetValue(_json);

    /// <param name="parsed">The command line.</param>
    /// <param name="fields">The result as an object.</param>
    /// <param name="text">The result as text for people; null to print nothing without <c>--json</c>.</param>
    public void Print(ParseResult parsed, object fields, string? text = null)
    {
        if ((IsJson(parsed) ? JsonSerializer.Serialize(fields) : text) is { } line)
        {
            Console.WriteLine(line);
        }
    }
}
