namespace Wetware.Host.Platform.Loops;

/// <summary>An event loop whose turns (iterations) are run by whichever thread currently owns it.</summary>
internal interface ILoop
{
    /// <summary>Runs one turn.</summary>
    /// <returns>Whether there is more to do. If not, the thread no longer owns the loop.</returns>
    bool TakeTurn();

    /// <summary>Hands the loop over to its dedicated thread, which runs the remaining turns.</summary>
    void LeaveTurns();
}
