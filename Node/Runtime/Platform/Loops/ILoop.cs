namespace Wetware.Host.Platform.Loops;

/// <summary>A loop whose turns can be run by the thread that owns it.</summary>
internal interface ILoop
{
    /// <summary>Runs one turn.</summary>
    /// <returns>Whether there is more to do. If not, the thread no longer owns the loop.</returns>
    bool TakeTurn();

    /// <summary>Leaves the turns to the loop's own thread.</summary>
    void LeaveTurns();
}
