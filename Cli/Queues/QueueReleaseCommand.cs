using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue release</c>: makes a queue forget its consumers, so that it accepts subscribers.</summary>
internal static class QueueReleaseCommand
{
    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var command = new Command(
            "release",
            "Forget who has consumed a queue, so that it can get subscribers. Run it only when those consumers have gone for good."
        )
        {
            queue,
        };
        var result = new ResultLine(command);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, _, found, _, stop) =>
        {
            await QueueUsers.ReleaseAsync(found, stop).ConfigureAwait(false);
            result.Print(
                parsed,
                new { queue = found.Name, released = true },
                $"queue '{Printable.Of(found.Name)}' has forgotten its consumers"
            );
        });
    }
}
