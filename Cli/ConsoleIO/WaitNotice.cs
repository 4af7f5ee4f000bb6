using System.Collections.Concurrent;
using System.CommandLine.Parsing;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Prints what a command is waiting for, on a terminal, once a wait has lasted a second. Each reason is printed once.
/// </summary>
internal static class WaitNotice
{
    /// <summary>
    /// The commands that print nothing until they finish, and so get a general notice. All other commands stream their output, or print a
    /// specific notice for each wait.
    /// </summary>
    private const string SilentVerbs =
        "add cancel cas clear create drop get health kill move pause pin promote purge put remove replace resume retry revoke rm rotate "
        + "set split transfer";

    private static readonly ConcurrentDictionary<string, bool> s_told = new(StringComparer.Ordinal);
    private static TextWriter? s_terminal;
    private static int s_exactWaits;
    private static bool s_showsProgress;

    /// <summary>Turns the notice on. Only client commands call this, so a node never prints the notice.</summary>
    public static void Enable(TextWriter? terminal) => s_terminal = terminal;

    /// <summary>Begins a wait. Disposing the result ends it.</summary>
    public static IDisposable? Begin(string what, TimeSpan timeout) =>
        s_terminal is not null ? new ExactWait($"{what}, up to {timeout.TotalSeconds:0.#} s") : null;

    /// <summary>
    /// Begins the wait for a whole command. This general notice is printed only while no wait with a specific reason is in progress.
    /// </summary>
    public static IDisposable? Begin(CommandResult command) =>
        s_terminal is not null && SilentVerbs.Split(' ').Contains(command.Command.Name)
            ? new Timer(_ => PrintUnlessExact($"'{UsageError.PathOf(command)}' to finish"), null, 1500, 1500)
            : null;

    /// <summary>Turns off the general notice, because the command shows its own progress. Notices with a specific reason stay on.</summary>
    public static void EndForCommand() => Volatile.Write(ref s_showsProgress, true);

    private static void PrintUnlessExact(string what)
    {
        if (Volatile.Read(ref s_exactWaits) == 0 && !Volatile.Read(ref s_showsProgress))
        {
            Print(what);
        }
    }

    private static void Print(string what)
    {
        if (s_told.TryAdd(what, true))
        {
            s_terminal?.WriteLine($"waiting for {what}");
        }
    }

    private sealed class ExactWait : IDisposable
    {
        private readonly Timer _timer;

        public ExactWait(string what)
        {
            Interlocked.Increment(ref s_exactWaits);
            _timer = new Timer(_ => Print(what), null, 1000, Timeout.Infinite);
        }

        public void Dispose()
        {
            _timer.Dispose();
            Interlocked.Decrement(ref s_exactWaits);
        }
    }
}
