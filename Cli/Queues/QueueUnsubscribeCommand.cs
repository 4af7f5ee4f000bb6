using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue unsubscribe</c>: ends a subscription that no application declares any more.</summary>
internal static class QueueUnsubscribeCommand
{
    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var subscriber = new Argument<string>("subscriber") { Description = "The subscriber's queue. 'ww queue info' lists them." };
        var command = new Command(
            "unsubscribe",
            "Give a subscriber no more messages. It keeps those that it has. An application that still declares it subscribes again."
        )
        {
            queue,
            subscriber,
        };
        var result = new ResultLine(command);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, _, found, _, stop) =>
        {
            var name = parsed.GetValue(subscriber)!;
            var all = await Subscriptions.CountLeftAsync(found.Partitions, stop).ConfigureAwait(false);
            var kept = all.Where(one => one.Key == name || PartitionNames.QueueOf(one.Key) == name).Sum(static one => one.Value);
            await Subscriptions.RemoveAsync(found, name, stop).ConfigureAwait(false);
            result.Print(
                parsed,
                new { queue = found.Name, unsubscribed = name },
                $"queue '{Printable.Of(name)}' no longer subscribes to '{Printable.Of(found.Name)}'"
                    + (kept > 0 ? $"; it keeps the messages that it has not handled ({kept}), and no other queue gets them" : "")
            );
        });
    }
}
