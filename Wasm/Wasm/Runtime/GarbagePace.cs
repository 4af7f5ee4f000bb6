using Wetware.Core;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// Decides when guests must sleep, because their garbage causes one long GC pause after another. The guests' deep stacks make collections
/// long, and their exceptions and host calls allocate. One thread at a time uses it.
/// </summary>
internal sealed class GarbagePace
{
    // If guests allocated fewer bytes than this between two garbage collections, they are not made to sleep for the second collection.
    private const long BlamedBytes = 1 << 20;

    // GC pauses below the minimum are harmless, and are ignored. A pause counts only up to the maximum, because guests do not cause longer
    // pauses.
    private const long PauseMillisecondsMin = 20;
    private const long PauseMillisecondsMax = 1_000;

    // Guests sleep four times as long as the pause took, so that the process is paused for at most a fifth of the time.
    private const int RestsPerPause = 4;

    private long _bytes;
    private long _paused;
    private long _runsFrom;

    /// <summary>Returns the milliseconds for which a guest must sleep.</summary>
    /// <param name="bytes">The bytes that the guest has allocated since it last called this method.</param>
    /// <param name="now">The time of a monotonic clock, in milliseconds.</param>
    /// <param name="paused">The milliseconds of all GC pauses so far.</param>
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
