using Microsoft.Extensions.Logging;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>Detects from another thread that the Raft loop is blocked within one turn (iteration).</summary>
/// <remarks>
/// The Raft loop leaves writes and syncs to other threads, but it creates and deletes a few files itself. Suppose the disk hangs just as
/// the loop deletes an old snapshot. The loop stops ticking, so <see cref="DiskMonitor"/>, which counts ticks, never reports the stall.
/// The watchdog counts its own checks instead of reading a clock, so that a pause of the whole process does not look like a blocked loop.
/// </remarks>
internal sealed class TurnWatchdog(ILogger logger)
{
    /// <summary>The number of consecutive checks that must find the loop in the same turn.</summary>
    private const int BlockedChecks = 3;

    private const long NoTurn = 0;

    /// <summary>The time between two checks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The Raft loop writes these: the number of turns so far, and the number of the one that is running.
    private long _turns;
    private long _running;

    // The method Check writes these: the turn that it found last, how many times in a row it found that turn, and the turn that it has
    // reported as blocked.
    private long _found;
    private int _checks;
    private long _blocked;
    private volatile bool _diskAnswers;

    /// <summary>Whether the loop is blocked. It becomes false as soon as that turn ends. Safe for concurrent use.</summary>
    public bool IsBlocked => Volatile.Read(ref _blocked) is not NoTurn and var turn && turn == Volatile.Read(ref _running);

    /// <summary>Whether the last two checks have found the same turn, so that the disk should be probed.</summary>
    public bool IsSlow => _found != NoTurn && _checks > 1;

    /// <summary>Whether the disk has answered a probe during the slow turn. An overloaded host blocks the loop too.</summary>
    public bool DiskAnswers
    {
        get => _diskAnswers;
        set => _diskAnswers = value;
    }

    public void BeginTurn() => Volatile.Write(ref _running, ++_turns);

    public void EndTurn() => Volatile.Write(ref _running, NoTurn);

    public void Check()
    {
        var turn = Volatile.Read(ref _running);
        if (_blocked != NoTurn && _blocked != turn)
        {
            Volatile.Write(ref _blocked, NoTurn);
            Log.LoopContinues(logger);
        }

        _checks = turn == _found ? _checks + 1 : 1;
        _found = turn;
        if (turn != NoTurn && _checks == BlockedChecks)
        {
            Volatile.Write(ref _blocked, turn);
            if (DiskAnswers)
            {
                Log.LoopBusy(logger);
            }
            else
            {
                Log.LoopBlocked(logger);
            }
        }
    }
}
