/// <summary>What the scenarios share.</summary>
internal static class Scenario
{
#if FIXED
    public static bool IsFixed => true;
#else
    public static bool IsFixed => false;
#endif

    public static Task InParallelAsync(params Action[] work) => Task.WhenAll(work.Select(one => Task.Run(one)));

    public static void Check(bool holds, string problem)
    {
        if (!holds)
        {
            throw new InvalidOperationException(problem);
        }
    }

    /// <summary>Runs the work under a lock that only the fixed version has.</summary>
    public static void LockedIfFixed(object gate, Action work)
    {
        lock (IsFixed ? gate : new())
        {
            work();
        }
    }
}
