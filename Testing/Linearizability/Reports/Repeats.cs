namespace Wetware.Linearizability.Reports;

/// <summary>Shortens the runs of equal calls with which a test fills an object.</summary>
internal static class Repeats
{
    /// <summary>The number of calls that are kept at each end of a run.</summary>
    private const int Edge = 2;
    private const int FoldedMin = 4;

    /// <param name="items">The calls, or lines that show them.</param>
    /// <param name="callOf">The text of an item's call without its result; null if the item must be shown.</param>
    /// <param name="show">The text of an item.</param>
    public static IEnumerable<string> Fold<T>(IEnumerable<T> items, Func<T, string?> callOf, Func<T, string> show)
    {
        T[] all = [.. items];
        for (int at = 0, end; at < all.Length; at = end)
        {
            var call = callOf(all[at]);
            end = at + 1;
            while (call is not null && end < all.Length && callOf(all[end]) == call)
            {
                end++;
            }

            var folded = end - at - (2 * Edge);
            var lines =
                folded < FoldedMin
                    ? all[at..end].Select(show)
                    : [.. all[at..(at + Edge)].Select(show), $"({folded} more of {call})", .. all[(end - Edge)..end].Select(show)];
            foreach (var line in lines)
            {
                yield return line;
            }
        }
    }
}
