namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// Lets the voters take turns with a snapshot that stops an application's machine, so that the others go on answering. They exchange no
/// messages for that: each waits one turn for every voter before it.
/// </summary>
/// <remarks>
/// The last snapshot took 1 s, so a turn has 2 s. When the next is due on all three voters, they begin after 0, 2 and 4 s. If a snapshot
/// takes longer than its turn, two voters save at once, which costs only time.
/// </remarks>
internal sealed class SnapshotTurn
{
    /// <summary>The length of a turn until a snapshot has been timed: 3 s with the default tick.</summary>
    private const int FirstTurnTicks = 60;

    private long _ticks;
    private long _turnTicks = FirstTurnTicks;
    private long _startedAt;
    private long? _dueAt;

    /// <summary>Whether a due snapshot waits for its turn.</summary>
    public bool IsWaiting => _dueAt is not null;

    public void Tick() => _ticks++;

    /// <summary>Whether a snapshot may begin now.</summary>
    /// <param name="isDue">Whether one is due.</param>
    /// <param name="rank">The number of voters whose turn comes first.</param>
    public bool HasCome(bool isDue, int rank)
    {
        _dueAt ??= _ticks;
        if (isDue && _ticks - _dueAt < rank * _turnTicks)
        {
            return false;
        }

        _dueAt = null;
        return isDue;
    }

    /// <summary>Ends the wait, because another snapshot has replaced the state.</summary>
    public void Cancel() => _dueAt = null;

    public void Begin() => (_startedAt, _dueAt) = (_ticks, null);

    /// <summary>Times a snapshot that has saved the machine. The next gets twice as long, because the state may have grown.</summary>
    public void End() => _turnTicks = 2 * (_ticks - _startedAt);
}
