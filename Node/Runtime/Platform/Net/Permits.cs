using System.Threading.RateLimiting;

namespace Wetware.Host.Platform.Net;

/// <summary>Creates the concurrency limiters for work that comes from outside, where the order of arrival is fair enough.</summary>
internal static class Permits
{
    /// <summary>
    /// Creates a limiter with an unbounded queue. That is safe, because connections and crawls already limit the number of callers. The
    /// limiter needs no disposal.
    /// </summary>
    public static RateLimiter Of(int count) => new ConcurrencyLimiter(new() { PermitLimit = count, QueueLimit = int.MaxValue });
}
