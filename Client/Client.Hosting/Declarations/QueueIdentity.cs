using System.Globalization;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>The text by which the record of a declaration names its queue: the group and the number that the queue had at the time.</summary>
internal static class QueueIdentity
{
    /// <summary>
    /// Returns the recorded text if it names this queue, even if a split has moved the queue since. Otherwise, returns a new one.
    /// </summary>
    /// <exception cref="Core.WetwareException">No quorum answered.</exception>
    public static async Task<string> OfAsync(MessageQueue queue, string recorded, CancellationToken stop) =>
        recorded.Split('/') is [var first, var second]
        && uint.TryParse(first, CultureInfo.InvariantCulture, out var group)
        && uint.TryParse(second, CultureInfo.InvariantCulture, out var number)
        && await queue.Binding.Commands.Moves.AreSameAsync(new QueueId(number) { Group = new(group) }, queue.Id, stop).ConfigureAwait(false)
            ? recorded
            : $"{queue.Group}/{queue.Id}";
}
