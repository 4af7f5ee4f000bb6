namespace Wetware.Crawler;

/// <summary>
/// The circuit breaker of one host. Failures alone do not tell an outage from broken pages, and a crawl must not wait minutes for broken
/// pages. So after some failures in a row, the crawl requests (probes) a page that has worked before. Times are in milliseconds. One thread
/// uses it at a time. Invariant: every failure uses up one of its URL's attempts, except while the crawl waits for an outage to end. It
/// waits at most for <c>wait</c>.
/// </summary>
/// <param name="wait">
/// The longest time to wait for an outage to end. With null, the crawl waits for a default time, and only if the host has answered before.
/// </param>
internal sealed class HostCircuit(TimeSpan? wait)
{
    /// <summary>
    /// The number of failures in a row before a probe. It is half of the six attempts that a crawl gives a URL, so no URL fails for good
    /// before its host was probed.
    /// </summary>
    private const int FailuresMin = 3;

    /// <summary>Each probe that finds the host up doubles the number of failures before the next probe, up to this limit.</summary>
    private const int FailuresMax = 48;

    private readonly ulong _wait = (ulong)(wait?.TotalMilliseconds ?? CrawlLimits.HostWaitMilliseconds);
    private int _failures;
    private int _threshold = FailuresMin;
    private bool _needsProbe;
    private ulong? _downSince;

    /// <summary>The circuit is open until this time: URLs fail without a request.</summary>
    private ulong _openUntil;

    public enum Verdict
    {
        /// <summary>The URL is requested normally.</summary>
        Request,

        /// <summary>The request goes to <see cref="GoodPage"/> instead of the URL, to probe whether the host is up.</summary>
        Probe,

        /// <summary>The URL fails without a request, because the crawl has stopped waiting for the host.</summary>
        Fail,
    }

    /// <summary>A page of the host that has worked; null if none is known.</summary>
    public CanonicalUrl? GoodPage { get; private set; }

    /// <summary>The description of the last failure.</summary>
    public string Cause { get; private set; } = "";

    public bool IsDown => _downSince is not null;

    public Verdict Decide(ulong now)
    {
        if (now < _openUntil)
        {
            return Verdict.Fail;
        }

        var verdict = _needsProbe ? Verdict.Probe : Verdict.Request;
        _needsProbe = false;
        return verdict;
    }

    /// <summary>Called when the host has given a final answer, even an error such as 404. This closes the circuit.</summary>
    public void OnAnswer(CanonicalUrl? page, bool isProbe)
    {
        _threshold = isProbe && !IsDown ? Math.Min(2 * _threshold, FailuresMax) : FailuresMin;
        GoodPage = page ?? GoodPage;
        _failures = 0;
        _needsProbe = false;
        _downSince = null;
        _openUntil = 0;
    }

    /// <summary>
    /// Called when the host has asked for a longer pause than the crawl waits. Its URLs fail without a request until the pause ends.
    /// </summary>
    public void OnRefusal(Visit visit, ulong now)
    {
        Cause = WaitNote.CauseOf(visit);
        _openUntil = now + CrawlStep.AskedRest(visit);
    }

    /// <summary>
    /// Records a failure that may be temporary. Returns the milliseconds to pause the host if it is down; null if the failure counts as an
    /// attempt of the URL.
    /// </summary>
    /// <param name="visit">The failure.</param>
    /// <param name="now">Its time.</param>
    /// <param name="isProbe">
    /// Whether the request was a probe: one that a working host would answer, such as for <c>GoodPage</c> or robots.txt.
    /// </param>
    /// <param name="hasAnswered">Whether the host has answered any node of the crawl.</param>
    /// <param name="referrer">A page of the host that has worked, if the task names one.</param>
    public uint? OnFailure(Visit visit, ulong now, bool isProbe, bool hasAnswered, CanonicalUrl? referrer)
    {
        GoodPage ??= referrer;
        Cause = WaitNote.CauseOf(visit);
        _failures++;
        var isUnreachable = visit.Problem is FetchProblem.ConnectFailed or FetchProblem.NameUnknown or FetchProblem.ProxyFailed;
        var isSuspect = _failures >= _threshold;
        var isAwaited = hasAnswered || GoodPage is not null || wait is not null;
        if ((isAwaited && (isProbe || isUnreachable)) || (isSuspect && GoodPage is null && wait is not null))
        {
            _downSince ??= now;
        }

        // During an outage, URLs and probes alternate, because either page may be broken while the host is up.
        _needsProbe = GoodPage is not null && !isProbe && !isUnreachable && (IsDown || _failures % _threshold == 0);
        if (_downSince is not { } since)
        {
            return null;
        }

        var elapsed = now - Math.Min(since, now);
        if (elapsed >= _wait)
        {
            _openUntil = now + CrawlLimits.OutageRestMillisecondsMax;
            return null;
        }

        return (uint)
            Math.Min(Math.Clamp(elapsed / 2, CrawlLimits.WaitNoteMillisecondsMin, CrawlLimits.OutageRestMillisecondsMax), _wait - elapsed);
    }
}
