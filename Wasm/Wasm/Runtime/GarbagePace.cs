using Wetware.Core;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// Decides when guests must rest, because their garbage causes one long collection after another. Their stacks make collections long, and
/// their exceptions and host calls allocate. One thread at a time uses it.
/// </summary>
internal sealed class GarbagePace
{
    // Guests that allocate less between two collections have not caused the second.
    private const long BlamedBytes = 1 << 20;

    // A shorter pause harms no node, and a longer one has other causes.
    private const long PauseMillisecondsMin = 20;
    private const long PauseMillisecondsMax = 1_000;

    // So the process runs for four fifths of the time.
    private const int RestsPerPause = 4;

    private long _bytes;
    private long _paused;
    private long _runsFrom;

    /// <summary>Returns the milliseconds for which a guest must rest.</summary>
    /// <param name="bytes">What it has allocated since it last asked.</param>
    /// <param name="now">A clock in milliseconds.</param>
    /// <param name="paused">The milliseconds of all pauses so far.</param>
    public int Rest(long bytes, long now, long paused)
    {
        Invariant.Check(bytes >= 0);
        _bytes += bytes;
        if (paused - _paused is > 0 and var pause)
        {
            var isBlamed = _bytes >= BlamedBytes && pause >= PauseMillisecondsMin && 2 * pause > now - _runsFrom;
            _runsFrom = Math.Max(_runsFrom, now + (isBlamed ? RestsPerPause * Math.Min(pause, PauseMillisecondsMax) : 0));
            (_bytes, _paused) = (0, paused);
        }

        return (int)Math.Max(0, _runsFrom - now);
    }
}
