using System.Globalization;

namespace Wetware.Client;

/// <summary>
/// The names of the partitions of a queue. Each name, such as "jobs#1of4", includes the number of partitions, so the cluster stores nothing
/// else about them.
/// </summary>
internal static class PartitionNames
{
    public static string[] Of(string queue, int count) => [.. Enumerable.Range(1, count).Select(number => Of(queue, number, count))];

    /// <summary>The number of partitions of a queue; 0 if it does not exist.</summary>
    /// <param name="queue">Its name.</param>
    /// <param name="all">The names of the existing queues, the oldest first.</param>
    public static int Count(string queue, IEnumerable<string> all)
    {
        var firsts = Enumerable.Range(1, PartitionedQueue.PartitionsMax).ToDictionary(count => Of(queue, 1, count), StringComparer.Ordinal);
        return all.Select(name => firsts.GetValueOrDefault(name)).FirstOrDefault(static count => count > 0);
    }

    /// <summary>The queue of a partition; null if the name is not that of a partition.</summary>
    public static string? QueueOf(string name) =>
        name.LastIndexOf('#') is > 0 and var mark
        && name[(mark + 1)..].Split("of") is [var first, var second]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && number <= count
            ? name[..mark]
            : null;

    private static string Of(string queue, int number, int count) =>
        count == 1 ? queue : string.Create(CultureInfo.InvariantCulture, $"{queue}#{number}of{count}");
}
