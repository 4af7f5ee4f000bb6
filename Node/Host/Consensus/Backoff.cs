namespace Wetware.Host.Consensus;

/// <summary>
/// Determines the pause before a failed operation is repeated, and whether to log the failure: the first failure is logged, and then one
/// per minute.
/// </summary>
/// <param name="first">The pause after the first failure. Each further failure doubles it.</param>
/// <param name="most">The longest pause.</param>
internal sealed class Backoff(TimeSpan first, TimeSpan most)
{
    private static readonly TimeSpan s_tellEvery = TimeSpan.FromMinutes(1);

    private TimeSpan? _last;
    private TimeSpan? _told;
    private bool _isTold;

    /// <summary>The number of failures since the last log line, including this one.</summary>
    public int Untold { get; private set; }

    /// <summary>Records a failure.</summary>
    /// <param name="now">The time on a clock that never goes back.</param>
    /// <param name="isWorthTelling">Whether to log the failure.</param>
    /// <returns>How long to wait.</returns>
    public TimeSpan Fail(TimeSpan now, out bool isWorthTelling)
    {
        isWorthTelling = _told is null || now - _told >= s_tellEvery;
        Untold = _isTold ? 1 : Untold + 1;
        _isTold = isWorthTelling;
        _told = isWorthTelling ? now : _told;
        var wait = _last is { } last ? TimeSpan.FromTicks(Math.Min(most.Ticks, 2 * last.Ticks)) : first;
        _last = wait;
        return wait;
    }

    /// <summary>Records a success.</summary>
    public void Succeed() => (_last, _told, _isTold, Untold) = (null, null, false, 0);
}
