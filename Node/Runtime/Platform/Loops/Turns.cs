using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Decides which thread runs the turns (iterations) of an event loop. The thread that posts an event to an idle loop runs them itself,
/// because waking another thread takes longer than most turns. After many turns, it passes the loop to the loop's own thread. A thread that
/// is running user code passes it on at once.
/// </summary>
internal static class Turns
{
    /// <summary>
    /// The maximum number of turns that a thread runs after it has posted an event. Then the loop's own thread continues.
    /// </summary>
    public const int Max = 16;

    [ThreadStatic]
    private static Queue<ILoop>? t_waiting;

    [ThreadStatic]
    private static bool t_isRunning;

    [ThreadStatic]
    private static bool t_isAway;

    /// <summary>
    /// Runs the turns of a loop that this thread has just become the owner of, and those of loops to which it then posts events.
    /// </summary>
    /// <param name="loop">The loop.</param>
    /// <param name="turnsMax">The number of turns after which the loop's own thread continues.</param>
    public static void Run(ILoop loop, int turnsMax)
    {
        if (t_isAway)
        {
            loop.LeaveTurns();
            return;
        }

        var waiting = t_waiting ??= new();
        waiting.Enqueue(loop);
        if (t_isRunning)
        {
            return;
        }

        // A turn serves many callers, so it is not part of the trace of the thread that runs it.
        var activity = Activity.Current;
        if (activity is not null)
        {
            Activity.Current = null;
        }

        t_isRunning = true;
        while (waiting.TryDequeue(out var next))
        {
            if (turnsMax-- <= 0)
            {
                next.LeaveTurns();
            }
            else if (next.TakeTurn())
            {
                waiting.Enqueue(next);
            }
        }

        Invariant.Check(t_isRunning && waiting.Count == 0);
        t_isRunning = false;
        if (activity is not null)
        {
            Activity.Current = activity;
        }
    }

    /// <summary>Called before this thread runs user code, which may take long. It runs no turns until <see cref="Return"/>.</summary>
    public static void Leave()
    {
        Invariant.Check(!t_isAway && !t_isRunning);
        t_isAway = true;
    }

    /// <summary>Called after this thread has run user code.</summary>
    public static void Return()
    {
        Invariant.Check(t_isAway);
        t_isAway = false;
    }
}
