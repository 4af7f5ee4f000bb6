namespace Wetware.Crawler.Fetch;

/// <summary>
/// The per-host circuit breakers of a crawl on this node. Each node detects an outage by itself, but the pauses that it sets for a host
/// apply to all nodes. Safe for concurrent use.
/// </summary>
internal sealed class HostCircuits(CrawlPlan plan)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, HostCircuit> _circuits = [with(StringComparer.Ordinal)];

    /// <summary>
    /// Decides what to do with a URL. <c>Probe</c> is a page to request instead, to test whether the host is up. <c>Failure</c> is the
    /// reason why the URL fails without a request. If both are null, the URL may be requested.
    /// </summary>
    public (CanonicalUrl? Probe, string? Failure) Decide(CanonicalUrl url, ulong now)
    {
        lock (_gate)
        {
            var circuit = _circuits.GetValueOrDefault(url.Origin);
            return circuit?.Decide(now) switch
            {
                HostCircuit.Verdict.Probe => (circuit.GoodPage, null),
                HostCircuit.Verdict.Fail => (null, circuit.Cause),
                _ => default,
            };
        }
    }

    /// <summary>
    /// Records the outcome of a visit that started at <c>began</c>. Returns the milliseconds to pause the host if it is down; otherwise
    /// null.
    /// </summary>
    public uint? Record(UrlTask task, Visit visit, ulong began, bool isProbe, bool hasAnswered)
    {
        if (!plan.HandlesOutages)
        {
            return null;
        }

        var (origin, now) = (task.Target.Origin, began + visit.ElapsedMilliseconds);
        lock (_gate)
        {
            var circuit = CircuitOf(origin);
            if (!plan.MayPass(visit))
            {
                // Only an HTML page is remembered for probes, because a proxy often serves static files while the application behind it is
                // down.
                var isGood = visit.IsPage && !isProbe && ContentType.IsHtml(visit.MediaType);
                circuit.OnAnswer(isGood ? visit.FinalUrl : null, isProbe);
                return null;
            }

            if (plan.IsTooLong(CrawlStep.AskedRest(visit)))
            {
                circuit.OnRefusal(visit, now);
                return null;
            }

            var referrer = CanonicalUrl.TryParse(task.Referrer, out var url) && url.Origin == origin ? url : null;
            return circuit.OnFailure(visit, now, isProbe, hasAnswered, referrer);
        }
    }

    private HostCircuit CircuitOf(string origin)
    {
        if (_circuits.TryGetValue(origin, out var circuit))
        {
            return circuit;
        }

        // Forget only the hosts that are up: a host that is down must keep the start time of its outage. The number of such hosts is
        // bounded by the number of queued URLs.
        if (_circuits.Count > 0 && _circuits.Count % CrawlLimits.CircuitsMax == 0)
        {
            foreach (var (name, _) in _circuits.Where(static one => !one.Value.IsDown))
            {
                _circuits.Remove(name);
            }
        }

        return _circuits[origin] = new HostCircuit(plan.Request.HostWait);
    }
}
