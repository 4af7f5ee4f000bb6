namespace Wetware.Linearizability.Engine;

/// <summary>
/// A stable sort of timestamps. Those of a history are mostly in order already, which the base library's sort does not exploit.
/// </summary>
internal static class StableSort
{
    /// <summary>The average number of moves per element after which the insertion sort is abandoned for the base library's sort.</summary>
    private const int MovesMax = 32;

    /// <summary>The positions of the times in ascending order. Equal times keep their order.</summary>
    public static int[] Positions(long[] times)
    {
        var (positions, moves) = (new int[times.Length], 0L);
        for (var next = 0; next < times.Length; next++)
        {
            var place = next;
            for (; place > 0 && times[positions[place - 1]] > times[next]; place--)
            {
                positions[place] = positions[place - 1];
            }

            positions[place] = next;
            moves += next - place;
            if (moves > (long)MovesMax * times.Length)
            {
                return ByLibrary(times);
            }
        }

        return positions;
    }

    private static int[] ByLibrary(long[] times)
    {
        long[] sorted = [.. times];
        int[] positions = [.. Enumerable.Range(0, times.Length)];
        Array.Sort(sorted, positions);
        for (var (start, end) = (0, 1); start < sorted.Length; end++)
        {
            if (end == sorted.Length || sorted[end] != sorted[start])
            {
                positions.AsSpan(start..end).Sort();
                start = end;
            }
        }

        return positions;
    }
}
