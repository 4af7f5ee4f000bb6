using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue drop</c>: removes single messages without reading them.</summary>
internal static class QueueDropCommand
{
    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var offsets = new Argument<ulong[]>("offset") { Description = "The offsets of the messages.", Arity = ArgumentArity.OneOrMore };
        var command = new Command("drop", "Remove messages in any state, for example damaged ones.") { queue, offsets };
        var result = new ResultLine(command);
        var change = new ChangeOptions(command, result);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, _, found, timeout, stop) =>
        {
            var (only, count) = (QueuesCommand.Only(found), 0);
            if (
                !await change.ShowIfDryAsync(
                    parsed,
                    limit => DryRunClient.OfMessagesAsync(only, parsed.GetValue(offsets)!, limit),
                    timeout,
                    stop
                )
            )
            {
                return;
            }

            foreach (var offset in parsed.GetValue(offsets)!.Order())
            {
                count += await RequestTimeout.WithinAsync(timeout, limit => only.RemoveAsync(offset, limit), stop).ConfigureAwait(false)
                    ? 1
                    : 0;
            }

            result.Print(parsed, new { queue = found.Name, removed = count }, $"removed {count} messages");
        });
    }
}
