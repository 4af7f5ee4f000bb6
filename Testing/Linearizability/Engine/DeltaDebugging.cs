namespace Wetware.Linearizability.Engine;

/// <summary>Minimizes a failing list (Zeller and Hildebrandt, 2002).</summary>
internal static class DeltaDebugging
{
    /// <summary>
    /// Removes ever shorter ranges of items, as long as the rest still fails, until no single item can be removed or the time is over.
    /// </summary>
    public static T[] Minimize<T>(T[] items, Func<T[], bool> stillFails, Budget budget)
    {
        for (var run = items.Length; run > 0 && !budget.IsLate; )
        {
            var before = items.Length;
            for (var end = items.Length; end > 0 && !budget.IsLate; end -= run)
            {
                T[] fewer = [.. items.AsSpan(0, Math.Max(0, end - run)), .. items.AsSpan(end)];
                items = stillFails(fewer) ? fewer : items;
            }

            run = run == 1 && items.Length == before ? 0 : Math.Min(items.Length, (run + 1) / 2);
        }

        return items;
    }
}
