using System.Threading.RateLimiting;

namespace Wetware.Host.Platform.Net;

/// <summary>Creates the concurrency limiters for work that comes from outside, where the order of arrival is fair enough.</summary>
internal static class Permits
{
    /// <summary>A limiter whose queue refuses nothing, because connections and crawls bound their callers. It needs no disposal.</summary>
    public static RateLimiter Of(int count) => new ConcurrencyLimiter(new() { PermitLimit = count, QueueLimit = int.MaxValue });
}
