namespace Wetware.Raft.Log.Files;

/// <summary>
/// Gives the log's syncs priority over the other writes to its folder. A sync waits for all that the disk has taken before it. So while
/// the log is busy, background work goes in small steps with a pause after each. Safe for concurrent use.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="hasRoom">Returns <see cref="HasRoom"/>.</param>
internal sealed class DiskThrottle(TimeProvider time, Func<bool> hasRoom)
{
    /// <summary>A slow SSD writes this in about the time of two syncs.</summary>
    public const int StepBytesMin = 128 << 10;

    /// <summary>The log's rate is measured in windows of this length.</summary>
    private const int WindowMilliseconds = 50;

    /// <summary>Syncs in a window from which on the log is busy.</summary>
    private const int BusySyncs = 4;

    /// <summary>The pauses let each background writer be so many times as fast as the log, so that it keeps up.</summary>
    private const int Headroom = 4;

    private const int PauseMilliseconds = 2;

    private readonly Lock _gate = new();
    private long _window;
    private (int Syncs, long Bytes) _current;
    private (int Syncs, long Bytes) _last;

    /// <summary>Whether nobody needs the room of a deleted file at once.</summary>
    public bool HasRoom => hasRoom();

    /// <summary>How much background work may write between two pauses; null for no limit.</summary>
    public int? StepBytes
    {
        get
        {
            lock (_gate)
            {
                Advance();
                var (syncs, bytes) = _current.Syncs > _last.Syncs ? _current : _last;
                if (syncs < BusySyncs)
                {
                    return null;
                }

                // Large batches take long anyway.
                var step = Math.Max(bytes * Headroom * PauseMilliseconds / WindowMilliseconds, 2 * bytes / syncs);
                return (int)((step / StepBytesMin) + 1) * StepBytesMin;
            }
        }
    }

    /// <summary>Counts a durable write of the log.</summary>
    public void Count(int bytes)
    {
        lock (_gate)
        {
            Advance();
            _current = (_current.Syncs + 1, _current.Bytes + bytes);
        }
    }

    /// <summary>Leaves the disk to the log for a moment, if that is busy.</summary>
    public void Pause()
    {
        if (StepBytes is not null)
        {
            Thread.Sleep(PauseMilliseconds);
        }
    }

    private void Advance()
    {
        var window = (long)time.GetElapsedTime(0).TotalMilliseconds / WindowMilliseconds;
        if (window != _window)
        {
            _last = window == _window + 1 ? _current : default;
            _current = default;
            _window = window;
        }
    }
}
