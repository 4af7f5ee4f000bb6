using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>
/// Decides which failed visits are retried, and when. The pause doubles with each attempt, and varies by URL so that the retries of a site
/// are spread out.
/// </summary>
/// <param name="AttemptsMax">Attempts per URL. After the last one, the URL's result is the failure.</param>
/// <param name="PauseMilliseconds">The pause after the first attempt.</param>
/// <param name="PauseMillisecondsMax">
/// The longest pause between two attempts, even if the server's Retry-After asks for a longer one.
/// </param>
internal sealed record RetryPolicy(uint AttemptsMax = 4, uint PauseMilliseconds = 500, uint PauseMillisecondsMax = 60_000)
{
    /// <summary>Four attempts; the second follows up to half a second after the first.</summary>
    public static RetryPolicy Default { get; } = new();

    /// <summary>Whether the visit failed for a reason that may be temporary.</summary>
    public static bool MayPass(Visit visit)
    {
        ArgumentNullException.ThrowIfNull(visit);
        return MayPass(visit.Problem, visit.Status);
    }

    /// <summary>
    /// Whether a problem or a status may be temporary. Proxies and hosting providers use non-standard 5xx codes, so all 5xx count as
    /// temporary except 501 and 505, which say that the request itself cannot work.
    /// </summary>
    internal static bool MayPass(FetchProblem problem, int status) =>
        problem switch
        {
            FetchProblem.None => status is 408 or 425 or 429 or (>= 500 and < 600 and not (501 or 505)),
            FetchProblem.Challenge or FetchProblem.NotReady => true,
            FetchProblem.Timeout or FetchProblem.ConnectFailed or FetchProblem.NameUnknown or FetchProblem.HostDown => true,
            FetchProblem.ProtocolBroken or FetchProblem.RobotsUnreachable or FetchProblem.ProxyFailed => true,
            _ => false,
        };

    /// <summary>Whether to retry a visit after this many attempts, and after what pause.</summary>
    public bool ShouldRetry(Visit visit, uint attempts, CanonicalUrl url, out uint delayMilliseconds)
    {
        ArgumentNullException.ThrowIfNull(url);
        delayMilliseconds = 0;
        if (attempts >= AttemptsMax || !MayPass(visit))
        {
            return false;
        }

        delayMilliseconds = (uint)Math.Min(Math.Max(PauseAfter(attempts, url), visit.RetryAfterMilliseconds), PauseMillisecondsMax);
        return true;
    }

    /// <summary>The pause in milliseconds before the next attempt, after <c>attempts</c> failed attempts.</summary>
    internal uint PauseAfter(uint attempts, CanonicalUrl url)
    {
        var pause = Math.Min((ulong)PauseMilliseconds << (int)Math.Min(attempts - 1, 20), PauseMillisecondsMax);
        var spread = Spread(url.Text, attempts);
        Invariant.Check(spread < 100);
        return (uint)(pause - (pause * spread / 400));
    }

    // A deterministic jitter from 0 to 99, the same on every node. It shortens the pause by up to a quarter.
    private static uint Spread(string url, uint attempts)
    {
        var hash = 2166136261u ^ attempts;
        foreach (var character in url)
        {
            hash = (hash ^ character) * 16777619u;
        }

        return (hash >> 8) % 100;
    }
}
