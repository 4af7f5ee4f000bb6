using System.CommandLine.Parsing;

namespace Wetware.Cli;

/// <summary>Tells a person at a terminal, once, why a command has been silent for a second.</summary>
internal static class WaitNotice
{
    /// <summary>The commands that print nothing before their end. The others stream, or name each of their waits.</summary>
    private const string SilentVerbs =
        "add cancel cas clear create drop get health kill move pause pin promote purge put remove replace resume retry revoke rm rotate "
        + "set split transfer";

    private static int s_isWanted;

    /// <summary>Turns the notice on. Only commands that use a cluster do, so a node never prints it.</summary>
    public static void Enable() => s_isWanted = Console.IsErrorRedirected ? 0 : 1;

    /// <summary>Begins a wait. Disposing the result ends it.</summary>
    public static IDisposable? Begin(string what, TimeSpan timeout) =>
        s_isWanted == 0 ? null : After(TimeSpan.FromSeconds(1), $"{what}, up to {timeout.TotalSeconds:0.#} s");

    /// <summary>Begins the wait for a whole command. Its notice comes a little later, so that a more exact one wins.</summary>
    public static IDisposable? Begin(CommandResult command) =>
        s_isWanted != 0 && SilentVerbs.Split(' ').Contains(command.Command.Name)
            ? After(TimeSpan.FromSeconds(1.5), $"'{UsageError.PathOf(command)}' to finish")
            : null;

    private static Timer After(TimeSpan delay, string what) => new(_ => Print(what), null, delay, Timeout.InfiniteTimeSpan);

    private static void Print(string what)
    {
        if (Interlocked.Exchange(ref s_isWanted, 0) == 1)
        {
            Console.Error.WriteLine($"waiting for {what}");
        }
    }
}
