namespace Wetware.Cli;

/// <summary>Tells a person at a terminal, once, why a command has been silent for a second.</summary>
internal static class WaitNotice
{
    private static int s_isWanted;

    /// <summary>Turns the notice on. Only commands that use a cluster do, so a node never prints it.</summary>
    public static void Enable() => s_isWanted = Console.IsErrorRedirected ? 0 : 1;

    /// <summary>Begins a wait. Disposing the result ends it.</summary>
    public static IDisposable? Begin(string what, TimeSpan timeout) =>
        s_isWanted == 0 ? null : new Timer(_ => Print(what, timeout), null, TimeSpan.FromSeconds(1), Timeout.InfiniteTimeSpan);

    private static void Print(string what, TimeSpan timeout)
    {
        if (Interlocked.Exchange(ref s_isWanted, 0) == 1)
        {
            Console.Error.WriteLine($"waiting for {what}, up to {timeout.TotalSeconds:0.#} s");
        }
    }
}
