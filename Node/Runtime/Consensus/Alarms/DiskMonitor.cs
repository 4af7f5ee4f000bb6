using Microsoft.Extensions.Logging;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// Detects that the log's disk is full or that a write hangs. Owned by the Raft loop, but any thread can read the properties.
/// </summary>
internal sealed class DiskMonitor(ILogger logger)
{
    /// <summary>
    /// Ticks after which a write counts as stalled: two seconds at the default tick. That is longer than a slow disk or an election takes.
    /// </summary>
    public const int StalledTicks = 40;

    /// <summary>
    /// Ticks for which a disk must have had just enough room before its alarm ends: five seconds at the default tick. Near the limit, room
    /// comes and goes with each segment and snapshot.
    /// </summary>
    public const int RecoveryTicks = 100;

    private volatile DiskFault _trouble;
    private volatile LogSpace _space;
    private int _writingTicks;
    private int _recoveryTicksLeft;

    /// <inheritdoc cref="IDiskState.Trouble"/>
    public DiskFault Trouble => _trouble;

    /// <inheritdoc cref="IDiskState.Space"/>
    public LogSpace Space => _space;

    /// <summary>Describes a disk fault for messages; returns an empty string for <c>None</c>.</summary>
    public static string Describe(DiskFault trouble) =>
        trouble switch
        {
            DiskFault.None => "",
            DiskFault.Full => "no space is left on its disk",
            DiskFault.Stalled => "its disk does not finish a write",
            // A member with a later release may report a fault that this one does not know.
            _ => "its disk cannot be written",
        };

    /// <summary>Called at each tick.</summary>
    /// <param name="isWriting">Whether a write is in progress.</param>
    public void Tick(bool isWriting)
    {
        _recoveryTicksLeft = Math.Max(0, _recoveryTicksLeft - 1);
        _writingTicks = isWriting ? _writingTicks + 1 : 0;
        if (_writingTicks == StalledTicks)
        {
            Log.DiskStalled(logger);
            Update();
        }
    }

    /// <summary>Called when a write has ended.</summary>
    public void Written()
    {
        var wasStalled = _writingTicks >= StalledTicks;
        _writingTicks = 0;
        if (wasStalled)
        {
            Log.DiskAnswers(logger);
            Update();
        }
    }

    /// <summary>Called when the free space of the disk was checked.</summary>
    /// <param name="space">What the log has found.</param>
    /// <param name="isMarginal">Whether enough room ends an alarm only after <see cref="RecoveryTicks"/>.</param>
    public void Look(LogSpace space, bool isMarginal)
    {
        if (space != LogSpace.Enough)
        {
            _recoveryTicksLeft = RecoveryTicks;
        }
        else if (_space != LogSpace.Enough && isMarginal && _recoveryTicksLeft > 0)
        {
            space = LogSpace.Short;
        }

        var before = _space;
        _space = space;
        if (before == LogSpace.Enough && space != LogSpace.Enough)
        {
            Log.NoSpace(logger);
        }
        else if (before != LogSpace.Enough && space == LogSpace.Enough)
        {
            Log.SpaceAgain(logger);
        }

        Update();
    }

    private void Update() =>
        _trouble =
            _writingTicks >= StalledTicks ? DiskFault.Stalled
            : _space != LogSpace.Enough ? DiskFault.Full
            : DiskFault.None;
}
