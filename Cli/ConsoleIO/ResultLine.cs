using System.CommandLine;
using System.Text.Json;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Prints what a command has changed, for people or with <c>--json</c> for programs.</summary>
internal sealed class ResultLine
{
    private readonly Option<bool> _json = SharedOptions.Json();

    /// <summary>Adds the option to a command.</summary>
    public ResultLine(Command command) => command.Add(_json);

    /// <param name="parsed">The command line.</param>
    /// <param name="fields">The result as an object.</param>
    /// <param name="text">The result for people; null if success says enough.</param>
    public void Print(ParseResult parsed, object fields, string? text = null)
    {
        if ((parsed.GetValue(_json) ? JsonSerializer.Serialize(fields) : text) is { } line)
        {
            Console.WriteLine(line);
        }
    }
}
