using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Core;

namespace Wetware.Cli.Queues;

/// <summary>
/// Guards a command that gives up each message that it has printed. A pipe takes far more than its reader uses: <c>head -n 1</c> shows one
/// message, and discards the next thousand. So the user must say how many the reader takes.
/// </summary>
internal sealed class PipeGuard
{
    private readonly Option<ulong> _count;
    private readonly Option<bool> _all = new("--all") { Description = "Confirm that the reader of a pipe takes all messages." };

    /// <summary>Adds <c>--all</c> to a command that has <paramref name="count"/>.</summary>
    public PipeGuard(Command command, Option<ulong> count)
    {
        _count = count;
        command.Add(_all);
        Conflicts.Refuse(command, _all, count);
    }

    /// <param name="parsed">The command line.</param>
    /// <param name="loss">What happens to a printed message, such as "is acked".</param>
    /// <exception cref="WetwareOptionsException">The output is a pipe, and the command has neither option.</exception>
    public void Require(ParseResult parsed, string loss)
    {
        using var output = Console.OpenStandardOutputHandle();
        if (parsed.GetValue(_count) == 0 && !parsed.GetValue(_all) && output.Type is FileHandleType.Pipe or FileHandleType.Socket)
        {
            throw new WetwareOptionsException(
                $"each message that goes into the pipe {loss}, also if its reader stops early, as head does; "
                    + "add --count with the number that it reads, or --all"
            );
        }
    }
}
