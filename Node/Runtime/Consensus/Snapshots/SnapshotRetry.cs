using Wetware.Host.Consensus.Alarms;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>When a group may try again after a snapshot could not be stored, and when it must.</summary>
/// <remarks>
/// Say a snapshot fails at tick 1,000. Until tick 1,010, no snapshot becomes due. At tick 1,200, one is due even if there is no other
/// reason, so that the health condition for the failure ends once the disk is repaired. If that one fails too, the next is due at 1,600.
/// </remarks>
/// <param name="disk">While it has a known fault, no retry is due, and the interval does not grow.</param>
internal sealed class SnapshotRetry(IDiskState disk)
{
    /// <summary>The number of ticks before a snapshot that could not be written may be tried again.</summary>
    private const int PauseTicks = 10;

    /// <summary>The interval between retries doubles with each failure, from ten seconds to five minutes at the default tick.</summary>
    private const int IntervalTicksMin = 200;
    private const int IntervalTicksMax = 6_000;

    private int _intervalTicks = IntervalTicksMin;
    private int _ticksUntilDue;
    private int _ticksUntilAllowed;

    /// <summary>Whether the last snapshot could not be stored. Other threads may read an old value.</summary>
    public bool HasFailed { get; private set; }

    public bool IsPausing => _ticksUntilAllowed > 0;

    public bool IsDue => HasFailedOnSoundDisk && _ticksUntilDue == 0;

    /// <summary>Whether the last attempt has failed within the interval. Another one on a full disk would take the log's room in vain.</summary>
    public bool HasJustFailed => HasFailed && _ticksUntilDue > 0;

    private bool HasFailedOnSoundDisk => HasFailed && disk.Trouble == DiskFault.None;

    public void Tick()
    {
        _ticksUntilDue = Math.Max(0, _ticksUntilDue - 1);
        _ticksUntilAllowed = Math.Max(0, _ticksUntilAllowed - 1);
    }

    /// <summary>Records the outcome of writing a snapshot.</summary>
    public void Record(bool isStored)
    {
        _intervalTicks = HasFailedOnSoundDisk ? Math.Min(2 * _intervalTicks, IntervalTicksMax) : IntervalTicksMin;
        _ticksUntilDue = _intervalTicks;
        HasFailed = !isStored;
    }

    public void Pause() => _ticksUntilAllowed = PauseTicks;
}
