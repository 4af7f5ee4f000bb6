namespace Wetware.Raft.Log.Files;

/// <summary>
/// Gives the log's syncs priority over the other writes to its folder. A sync waits for every write that the disk accepted before it. So
/// while the log is busy, background work goes in small steps with a pause after each. Safe for concurrent use.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="hasRoom">Returns <see cref="HasRoom"/>.</param>
internal sealed class DiskThrottle(TimeProvider time, Func<bool> hasRoom)
{
    /// <summary>The smallest step of a background write. A slow SSD writes it in about the time of two syncs.</summary>
    public const int StepBytesMin = 128 << 10;

    /// <summary>The log's rate is measured in windows of this length.</summary>
    private const int WindowMilliseconds = 50;

    /// <summary>The number of syncs in one window at which the log counts as busy.</summary>
    private const int BusySyncs = 4;

    /// <summary>Each background writer may write this many times as fast as the log does, so that it keeps up with the log.</summary>
    private const int Headroom = 4;

    private const int PauseMilliseconds = 2;

    private readonly Lock _gate = new();
    private long _window;
    private (int Syncs, long Bytes) _current;
    private (int Syncs, long Bytes) _last;

    /// <summary>Whether the disk has so much free space that deleted files can be freed slowly.</summary>
    public bool HasRoom => hasRoom();

    /// <summary>How many bytes background work may write between two pauses; null for no limit, when the log is not busy.</summary>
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

                // A step is at least twice the log's average write. A log with large writes has slow syncs anyway, so a large step hardly
                // delays them.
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

    /// <summary>Sleeps briefly if the log is busy, so that its syncs get the disk.</summary>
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
