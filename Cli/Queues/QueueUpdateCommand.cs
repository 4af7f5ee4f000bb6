using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue update</c>: changes the options of a queue that is in use.</summary>
internal static class QueueUpdateCommand
{
    public static Command Create()
    {
        var (queue, json) = (QueuesCommand.Queue(), SharedOptions.Json());
        var command = new Command(
            "update",
            "Change the options of a queue. Those that you leave out stay, and 'none' removes a limit. A shorter retention, or a lower "
                + "limit with --drop-oldest, removes messages at once."
        )
        {
            queue,
            json,
        };
        var settings = new QueueSettings(command, isUpdate: true);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            await RequestTimeout
                .WithinAsync(timeout, limit => queues.UpdateAsync(found.Name, before => settings.Change(parsed, before), limit), stop)
                .ConfigureAwait(false);
            await WarnAsync(queues, found.Name, timeout, stop).ConfigureAwait(false);
            foreach (var partition in parsed.GetValue(json) ? found.Partitions : [])
            {
                var info = await RequestTimeout
                    .WithinAsync(timeout, limit => queues.DescribeAsync(partition.Name, limit), stop)
                    .ConfigureAwait(false);
                Console.WriteLine(QueueText.Json(info));
            }
        });
    }

    /// <summary>
    /// Prints a warning for each problem that keeps dead letters (messages that have used up their delivery attempts) from being moved out
    /// of this queue or into it.
    /// </summary>
    public static async Task WarnAsync(QueueClient queues, string name, TimeSpan timeout, CancellationToken stop)
    {
        var warnings = await RequestTimeout
            .WithinAsync(timeout, limit => queues.CheckDeadLettersAsync(name, limit), stop)
            .ConfigureAwait(false);
        foreach (var warning in warnings)
        {
            await Console.Error.WriteLineAsync($"ww: warning: {Printable.Of(warning)}", CancellationToken.None).ConfigureAwait(false);
        }
    }
}
