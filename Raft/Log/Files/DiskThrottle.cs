namespace Wetware.Raft.Log.Files;

/// <summary>
/// Gives the log's syncs priority over the other writes to its folder. A sync waits for every write that the disk accepted before it. So
/// while the log is busy, background work goes in small steps with a pause after each. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A log is busy if it syncs often, or waits for the disk. Counting syncs alone would mistake a slow log for an idle one: at 30 ms a sync,
/// it has at most two in a window, so the background work that has slowed it would go on at full speed.
/// </remarks>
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
    private (long Began, int Bytes, bool IsRunning) _write;
    private long _slowUntil;

    /// <summary>Is held while a deleted file is freed. Many files at once would leave the disk no pause.</summary>
    public Lock Freeing { get; } = new();

    /// <summary>Whether the disk has so much free space that deleted files can be freed slowly.</summary>
    public bool HasRoom => hasRoom();

    /// <summary>How many bytes background work may write between two pauses; null for no limit, when the log is not busy.</summary>
    public int? StepBytes
    {
        get
        {
            lock (_gate)
            {
                var now = Advance();
                var (syncs, bytes) = _current.Syncs > _last.Syncs ? _current : _last;
                if (syncs < BusySyncs && !_write.IsRunning && now >= _slowUntil)
                {
                    return null;
                }

                // A step is at least twice the log's average write. A log with large writes has slow syncs anyway, so a large step hardly
                // delays them.
                var step = Math.Max(
                    bytes * Headroom * PauseMilliseconds / WindowMilliseconds,
                    2 * (syncs == 0 ? _write.Bytes : bytes / syncs)
                );
                return (int)((step / StepBytesMin) + 1) * StepBytesMin;
            }
        }
    }

    /// <summary>Notes that the log begins a durable write.</summary>
    public void BeginWrite(int bytes)
    {
        lock (_gate)
        {
            _write = (Advance(), bytes, true);
        }
    }

    /// <summary>Counts that write.</summary>
    public void EndWrite()
    {
        lock (_gate)
        {
            var now = Advance();
            _current = (_current.Syncs + 1, _current.Bytes + _write.Bytes);
            _write.IsRunning = false;
            if (now - _write.Began >= WindowMilliseconds / BusySyncs)
            {
                _slowUntil = now + WindowMilliseconds;
            }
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

    /// <summary>Moves on to the current window, and returns the time in milliseconds.</summary>
    private long Advance()
    {
        var now = (long)time.GetElapsedTime(0).TotalMilliseconds;
        var window = now / WindowMilliseconds;
        if (window != _window)
        {
            _last = window == _window + 1 ? _current : default;
            _current = default;
            _window = window;
        }

        return now;
    }
}
